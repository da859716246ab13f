import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { commandNamed, complete, completionText, kindsByCommand } from "./complete.ts";

const responses: Readonly<Record<string, unknown>> = {
  "/v2/apps::summary": { apps: [{ id: "/shop/web" }, { id: "/shop/db" }] },
  "/v1/jobs": [{ id: "report" }],
  "/slaves": {
    slaves: [
      { hostname: "a", port: 5051 },
      { hostname: "a", port: 5052 },
      { hostname: "10.0.0.2", attributes: { machine: "b" } },
      { hostname: "two words" },
    ],
  },
};

/** Completes a line in which `@` stands for the options that select a mock cluster. */
async function valuesFor(line: string): Promise<string> {
  const url = await serve((request, response) => response.end(JSON.stringify(responses[request.url ?? ""])));
  const text = completionText(await complete(line.replace("@", `--marathon ${url} --master=${url}`).split(" ")));
  return text.replace(/\t.*/g, "").trim().replaceAll("\n", " ");
}

test.for([
  ["sca", "scale"],
  ["mast", "master"],
  ["help sca", "scale"],
  ["scale @ ", "/shop/web /shop/db"],
  ["scale @ sh", "shop/web shop/db"],
  ["scale @ /shop/web ", ""],
  ["scale @ --timeout 5m /shop/w", "/shop/web"],
  ["rm @ ", "/shop/web /shop/db /shop report"],
  ["top @ ", "apps tasks agents /shop/web /shop/db /shop"],
  ["job run @ ", "report"],
  ["drain @ ", "a:5051 a:5052 b"],
  ["exec @ /shop/web -- -", ""],
  ["cluster re", "remove recover"],
  ["volumes --wa", "--watch"],
  ["usage --by f", "framework"],
  ["usage --by=f", "--by=framework"],
  ["completion ", "bash zsh fish"],
  ["apply a.json ", ":files"],
  ["master --work_d", "--work_dir"],
  ["scale --marathon $URL --master $URL ", ""],
  ["constructor ", ""],
])("completes %j to %j", async ([line = "", expected]) => {
  expect(await valuesFor(line)).toBe(expected);
});

test("every command with its own kinds of names exists and has an argument", async () => {
  for (const path of Object.keys(kindsByCommand)) {
    const [name = "", child] = path.split(" ");
    const parent = await commandNamed(name);
    const command = child === undefined ? parent : parent.commands.find((one) => one.name() === child);
    expect(command?.registeredArguments.length, path).toBeGreaterThan(0);
  }
});
