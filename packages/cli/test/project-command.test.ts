/** `mesolite project` and the removal of a project, against Marathon's core. */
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
  async function mesolite(command: string, ...words: string[]): Promise<string> {
    await (await programWith(command)).parseAsync([command, ...words, "--marathon", marathon], { from: "user" });
    return printed.splice(0).join("").replaceAll(/ +/g, " ");
  }
  const run = (...words: string[]): Promise<string> => mesolite("project", ...words);
  const remove = (...words: string[]): Promise<string> => mesolite("remove", ...words, "--no-wait");
  return { c, olga, deploy, run, remove, apps: () => [...c.marathon.state.root.apps.keys()].sort() };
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

test("lists a protected project also after its removal", async () => {
  const { run, remove } = await setUp();
  await run("protect", "shop", "--branch", "main");
  await remove("-r", "/eng/shop");
  expect(await run("list")).toContain("/eng/shop 0 - 01234567 main yes -");
  expect(await run("unprotect", "shop")).toBe(
    "/eng/shop is no longer protected\nTo protect it again: mesolite project protect /eng/shop --branch main\n",
  );
});

test.each([
  ["/eng/shop is protected", "PUT", "/v2/projects/eng/shop/protection", { releasers: ["ci"] }],
  ["another deployment is changing", "PUT", "/v2/apps/eng/shop/web", { cpus: 1000 }],
])("a refused removal does not say that it deletes a volume: %s", async (reason, method, path, body) => {
  const { olga, remove, apps } = await setUp();
  expect(olga(method, path, body).status).toBe(200);
  const output = await remove("-r", "/eng/shop", "--volumes", "--yes");
  expect(output).toContain(reason);
  expect(output).not.toContain("deleting");
  expect(apps()).toHaveLength(2);
});

test("the removal of an app with its volumes needs no --force during its deployment", async () => {
  const { olga, remove, apps } = await setUp();
  expect(olga("PUT", "/v2/apps/eng/shop/db", { cmd: "other" }).status).toBe(200);
  expect(await remove("/eng/shop/db", "--volumes")).toContain("deleting volume");
  expect(apps()).toEqual(["/eng/shop/web"]);
});

test("remove -p removes the project, or one service of it", async () => {
  const { deploy, remove, apps } = await setUp();
  deploy("/eng/shop-staging");
  await remove("web", "-p", "/eng/shop");
  expect(await remove("-p", "/eng/shop-staging", "--volumes")).toContain("/eng/shop-staging/db: deleting volume");
  expect(apps()).toEqual(["/eng/shop/db"]);
});

test.each([
  [[], "missing required argument 'name'"],
  [["-r"], "missing required argument 'name'"],
  [["-p", "/eng"], "/eng is not a Compose project"],
  [["-p", "/eng/shop/web"], "/eng/shop/web is not a Compose project"],
])("remove %j removes nothing", async (words, reason) => {
  const { remove, apps } = await setUp();
  expect(await remove(...words)).toContain(reason);
  expect(apps()).toHaveLength(2);
});
