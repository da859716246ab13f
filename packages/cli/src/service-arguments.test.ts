import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../test/serve.ts";
import type { Task } from "./cluster/task.ts";
import { programWith } from "./commands.ts";
import { targetOf } from "./logs/find-tasks.ts";
import { tasksForName } from "./logs/tasks-for-name.ts";
import { idOrExit, serviceId } from "./service-id.ts";

const compose = "services: { db: { image: 'a:${UNSET_TAG:?}' }, My_Tool: { image: a, profiles: [x] }, shop: { image: a } }";
const whoami = "/v2/cluster/whoami";
const memberOf = (...groups: string[]): object => ({ [whoami]: { role: "deployer", groups } });

/** Enters a subdirectory of the project `shop`. @param responses bodies or statuses by path @returns Marathon's URL */
function setUp(responses: object, text = compose): Promise<string> {
  const [before, root] = [process.cwd(), mkdtempSync(join(tmpdir(), "services-"))];
  mkdirSync(join(root, "shop/src"), { recursive: true });
  if (text) writeFileSync(join(root, "shop/compose.yaml"), text);
  process.chdir(join(root, "shop/src"));
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    process.chdir(before);
    rmSync(root, { recursive: true });
  });
  return serve(({ url = "" }, response) => {
    const found = (responses as Record<string, unknown>)[url.split("?")[0]!] ?? 404;
    if (typeof found === "number") response.writeHead(found).end("{}");
    else response.end(JSON.stringify(found));
  });
}

test.each<[string, object, string]>([
  ["db", {}, "/shop/db"],
  ["My_Tool", {}, "/shop/my-tool"],
  ["db", { ...memberOf("/data"), "/v2/apps/db": 403 }, "/data/shop/db"],
  ["db", memberOf("/a", "/b"), expect.stringContaining("Specify /a/shop/db or /b/shop/db")],
  [
    "db",
    { [whoami]: { role: "viewer" }, "/v2/projects": { projects: [{ id: "/a/shop", services: ["/a/shop/db"] }] } },
    expect.stringContaining("Specify /a/shop/db"),
  ],
  ["db", { [whoami]: 502 }, expect.stringContaining("returned 502")],
  ["db", { "/v2/apps/db": { app: { id: "/db" } } }, "db"],
  ["db", { "/v2/groups/db": { id: "/db" } }, expect.stringContaining("Specify /shop/db or /db")],
  ["shop", { "/v2/groups/shop": { id: "/shop" } }, "shop"],
  ["/db", { [whoami]: 502 }, "/db"],
  ["other", { "/v2/projects/shop": { services: ["/shop/db"] } }, "other"],
  ["worker", { "/v2/projects/shop": { services: ["/shop/worker"] } }, "/shop/worker"],
])("%s with %j is %s", async (name, responses, expected) => {
  expect(await serviceId(name, await setUp(responses), "group").catch(({ message }: Error) => message)).toEqual(expected);
});

test.each([
  ["", "db"],
  [`${compose}\nx-mesolite: { id: /live }`, "/live/db"],
  [`${compose}\nname: \${UNSET_NAME:?}`, expect.stringContaining("cannot be read")],
  ["services: { db: [", expect.stringContaining("cannot be read")],
  ["services: { web: [", "db"],
])("with the file %j, db is %s", async (text, expected) => {
  expect(await serviceId("db", await setUp({ [whoami]: 502 }, text)).catch(({ message }: Error) => message)).toEqual(expected);
});

test.each([compose, ""])("COMPOSE_PROJECT_NAME selects the project with the file %j", async (text) => {
  const marathon = await setUp({ "/v2/apps/db": { app: { id: "/db" } }, "/v2/projects/pr-7": { services: ["/pr-7/db"] } }, text);
  vi.stubEnv("COMPOSE_PROJECT_NAME", "pr_7");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect([await idOrExit(undefined, { marathon }, "app"), await serviceId("db", marathon)]).toEqual(["/pr-7", "/pr-7/db"]);
});

test.each<[string, string[], unknown]>([
  ["exec", ["db", "env"], "/shop/db"],
  ["restart", ["shop"], "/shop/shop"],
  ["remove", ["-r", "shop"], "shop"],
  ["rebalance", ["db", "/x"], ["/shop/db", "/x"]],
  ["volumes backup", ["db"], "/shop/db"],
  ["job run", ["db"], "shop.db"],
])("%s %j acts on %j", async (path, args, expected) => {
  const url = await setUp({ "/v2/groups/shop": { id: "/shop" } });
  const words = path.split(" ");
  const program = await programWith(words[0]!);
  let received: unknown;
  const command = words.reduce((parent, word) => parent.commands.find((one) => one.name() === word)!, program);
  command.action((first: unknown) => void (received = first));
  await program.parseAsync([...words, "--marathon", url, "--master", url, ...args], { from: "user" });
  expect(received).toEqual(expected);
});

test.each([
  ["db", ["/shop/db", "/shop/db-admin", "/x"], "/shop/db"],
  ["db", ["/x"], undefined],
  ["web", ["/webshop", "/shop/web"], undefined],
])("outside a project, and with a stopped app /web, %s among %j is %s", async (name, apps, expected) => {
  const marathon = await setUp({ "/v2/apps/web": { app: { id: "/web" } } }, "");
  const idOf = (app: string): string => `${app.slice(1).replace("/", "_")}.instance-0db00000-0000-1000-8000-000000000000._app.1`;
  const tasks = apps.map((app) => ({ app, id: idOf(app) }) as Task);
  const target = targetOf(await tasksForName(tasks, name, { marathon, master: "" }), name);
  expect(typeof target === "object" ? target.name : target).toBe(expected);
});

test("in a project's directory, a name that is not one of its services does not select another project's task", async () => {
  const options = { marathon: await setUp({}), master: "" };
  const id = "live_postgres.instance-0db00000-0000-1000-8000-000000000000._app.1";
  const tasks = [{ app: "/live/postgres", id } as Task];
  for (const name of ["postgres", "postg"])
    await expect(tasksForName(tasks, name, options)).rejects.toThrow("specify /live/postgres");
  for (const name of ["live/postgres", "0db00", "live_postgres", id])
    expect(await tasksForName(tasks, name, options)).toEqual(tasks);
});
