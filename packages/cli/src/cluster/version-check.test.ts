import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { programWith } from "../commands.ts";
import { checkedInfo, checkedInfoForProjects } from "./version-check.ts";

const refusal = `This cluster is older than Mesolite 0.5.0, which this CLI needs. Nothing was changed.
Upgrade the cluster to 0.5.0 with the CLI of 0.5.0 first.`;

test.each([
  ["Mesolite 0.5.0", { buildref: "mesolite", hasObjections: true }],
  ["Apache Marathon", { buildref: "9a3f0c1", version: "1.11.30" }],
])("%s passes with one request", async (_, info) => {
  const requests: unknown[] = [];
  const marathon = await serve(({ url }, response) => {
    requests.push(url);
    response.end(JSON.stringify(info));
  });
  expect([await checkedInfo(marathon), requests]).toEqual([info, ["/v2/info?embed=hasObjections"]]);
});

test("a project needs a Marathon that merges its services", async () => {
  const check = async (more: object) => {
    const info = { buildref: "mesolite", hasObjections: true, ...more };
    return checkedInfoForProjects(await serve((_request, response) => void response.end(JSON.stringify(info))));
  };
  await expect(check({})).rejects.toThrow('Run "mesolite cluster upgrade" first');
  await expect(check({ storesProjects: true })).resolves.toMatchObject({ buildref: "mesolite" });
});

test.each([
  "apply app.json",
  "apply compose.yaml",
  "plan app.json",
  "diff app.json",
  "run true",
  "restart /web",
  "rollback /web",
  "registry login registry.test",
  "token create ci --projects web",
])("%s refuses Mesolite 0.4.0, and changes nothing", async (line) => {
  const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "mesolite-version-"))];
  process.chdir(directory);
  onTestFinished(() => {
    vi.restoreAllMocks();
    process.chdir(before);
    rmSync(directory, { recursive: true });
  });
  writeFileSync("app.json", '{"id":"/web","cmd":"true"}');
  writeFileSync("compose.yaml", "name: shop\nservices: { web: { image: app } }");
  const responses: Record<string, object> = {
    "/v2/info": { buildref: "mesolite" },
    "/v2/apps/web": { app: { id: "/web" } },
    "/v2/apps/web/rollback": { steps: [], deployments: [], apps: [] },
    "/v2/deployments": [],
  };
  const writes: string[] = [];
  const marathon = await serve(({ method, url = "" }, response) => {
    if (method !== "GET" && !url.includes("dryRun=true")) writes.push(url);
    const body = responses[url.split("?")[0]!];
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body ?? { code: "routeNotFound", message: "URI not found" }));
  });
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  vi.spyOn(process, "exit").mockImplementation((status) => {
    throw new Error(`status ${status}`);
  });
  const [command, ...words] = line.split(" ");
  const addresses = ["--marathon", marathon, "--master", marathon];
  const args = command === "run" ? [command, ...addresses, ...words] : [command!, ...words, ...addresses];
  await expect((await programWith(command!)).parseAsync(args, { from: "user" })).rejects.toThrow(/status [1-9]/);
  expect([stderr.mock.calls.join(""), writes]).toEqual([expect.stringContaining(refusal), []]);
});
