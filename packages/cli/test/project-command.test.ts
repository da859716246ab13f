/** `mesolite project` against Marathon's core. */
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { sleepApp } from "../../marathon/test/fake-cluster.ts";
import { resident } from "../../marathon/test/resident-app.ts";
import { allow, teamRules, teams } from "../../marathon/test/teams.ts";
import { programWith } from "../src/commands.ts";
import { serve } from "./serve.ts";

async function setUp() {
  const rules = [...teamRules, allow("token/ci", "/eng/%")];
  const { c, olga } = teams({ view_apps: rules, update_apps: rules });
  function deploy(id: string): void {
    const labels = { MESOLITE_COMPOSE_SERVICE: "x" };
    const web = sleepApp(`${id}/web`, 1, { labels, expose: { host: `${id.slice(1).replace("/", ".")}.test` } });
    const revision = { commit: "0123456789", branch: "main", hasChanges: false };
    const { status, text } = olga("POST", "/v2/releases", {
      definitions: [{ id, apps: [resident(`${id}/db`, 1, { labels }), web] }],
      secrets: { [`${id.slice(1)}/key`]: { value: "a" } },
      projects: { [id]: { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services: {}, revision } },
    });
    expect(status, text).toBe(200);
    c.advance(20_000);
  }
  deploy("/eng/shop");
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const reply = request.url?.startsWith("/v2/") && olga(request.method!, decodeURIComponent(request.url), body || undefined);
      response.writeHead(reply ? reply.status : 404).end(reply ? reply.text : "{}");
    });
  });
  const printed: string[] = [];
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((chunk) => printed.push(String(chunk)) > 0);
  vi.spyOn(process, "exit").mockImplementation(() => undefined as never);
  onTestFinished(() => void vi.restoreAllMocks());
  async function run(...words: string[]): Promise<string> {
    await (await programWith("project")).parseAsync(["project", ...words, "--marathon", marathon], { from: "user" });
    return printed.splice(0).join("").replaceAll(/ +/g, " ");
  }
  return { olga, deploy, run };
}

test("shows a project by its name, with only its own hosts, data and values", async () => {
  const { olga, deploy, run } = await setUp();
  deploy("/eng/shop-staging");
  olga("POST", "/v2/variables/eng/shop", { set: { TAG: "1" } });
  expect(await run("shop")).toBe(`Project: /eng/shop
Services: db, web
Release: 1, succeeded, 2026-01-31 08:00 UTC, by olga
Commit: 01234567 main
Hosts: eng.shop.test
Volumes: db:data
Variables: TAG
Secrets: key (set by olga)
Protection: none
`);
  expect(await run("list")).toContain("/eng/shop-staging 2 1 succeeded 01234567 main no -");
});

test("protects a project, keeps the rule that an option omits, and says how to undo a lift", async () => {
  const { run } = await setUp();
  expect(await run("protect", "shop")).toContain("Add --branch, --releasers or both");
  await run("protect", "shop", "--branch", "main", "--releasers", "ci");
  expect(await run("protect", "shop", "--releasers", "ci,ann")).toBe(
    "/eng/shop is protected: changed only by token/ci or ann, and released only from a clean checkout of main\n",
  );
  expect(await run("protect", "shop", "--releasers", "cj")).toContain("cj is not a user or token");
  expect(await run("unprotect", "shop")).toContain("protect /eng/shop --branch main --releasers token/ci,ann");
  expect(await run("shop")).toContain("Protection: none");
});

test("does not guess between the projects of two teams", async () => {
  const { deploy, run } = await setUp();
  deploy("/ops/shop");
  expect(await run("protect", "shop", "--branch", "main")).toContain("Specify /eng/shop or /ops/shop");
  expect(await run("/eng/none")).toContain("/eng/none is not a deployed Compose project");
});
