// Ordinary commands of the CLI against real daemons: none of them loses data unless it is a delete.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

let cluster: TestCluster;
let marathon: Program;
let url = "";

async function startMarathon(): Promise<void> {
  const listens = ["--http_address", "127.0.0.1", "--http_port", new URL(url).port, "--hostname", "127.0.0.1"];
  const quick = ["--reconciliation_initial_delay", "500", "--min_revive_offers_interval", "200"];
  marathon = start("marathon", [
    "--master",
    cluster.masterAddress,
    ...listens,
    ...quick,
    "--data_dir",
    `${cluster.directory}/marathon`,
  ]);
  await eventually(
    "Marathon is registered",
    async () => (await json<{ frameworkId?: string }>(`${url}/v2/info`)).frameworkId !== undefined,
  );
}

beforeAll(async () => {
  cluster = await startCluster("data-safety");
  url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  await startMarathon();
});

afterAll(async () => {
  await marathon?.stop("SIGKILL");
  await cluster?.stop();
});

const mesolite = (...args: string[]) => runProgram("mesolite", args, { env: { MESOLITE_MARATHON: url }, timeoutMs: 90_000 });
const states = async (scope: string): Promise<string[]> =>
  (JSON.parse((await mesolite("volumes", scope, "--json")).output) as { state: string }[]).map(({ state }) => state);

function file(name: string, definition: unknown): string {
  const path = join(cluster.directory, "files", name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, JSON.stringify(definition));
  return path;
}

const app = (id: string, more: object = {}) => ({ id, cmd: "exec sleep 300", cpus: 0.1, mem: 32, ...more });
const db = (id: string) =>
  app(id, {
    cmd: "echo row >> data/rows; exec sleep 300",
    container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 10 } }] },
  });

/** The number of rows in each volume of a role. */
function rows(role: string): number[] {
  const dir = `${cluster.directory}/agent/volumes/roles/${role}`;
  return readdirSync(dir).map((volume) => readFileSync(`${dir}/${volume}/rows`, "utf8").split("\n").length - 1);
}

/** Runs the CLI on a pseudo-terminal, and types a response. */
function onTerminal(command: string, typed: string): string {
  const line = `${join(repository, "bin/mesolite")} ${command} --marathon ${url}; true`;
  return execFileSync("script", ["-qec", line, "/dev/null"], { input: `${typed}\n`, encoding: "utf8", timeout: 60_000 });
}

test("apply names the stuck app, and its rollback leaves the database running", async () => {
  const applied = await mesolite("apply", file("v.json", [db("/v/db"), app("/v/typo", { cpus: 9999 })]), "--timeout", "5secs");
  expect(applied.output).toContain('"mesolite rollback /v/typo"');
  expect(await mesolite("rollback", "/v/typo")).toMatchObject({
    status: 0,
    output: expect.stringContaining("Not rolled back: /v/db"),
  });
  expect([await states("/v"), rows("v")]).toEqual([["in-use"], [1]]);
});

test("a group update retains a volume, and the recreated app reuses it", async () => {
  expect((await mesolite("apply", file("v.json", { id: "/v", apps: [] }))).output).toMatch(
    /retains volume "data" on \S+ \(10 MiB/,
  );
  expect((await mesolite("volumes")).output).toMatch(/\/v\/db +data +\S+ +10 MiB +retained/);
  expect((await mesolite("apply", file("v.json", db("/v/db")))).output).toContain("reuses the data");
  await expect.poll(() => rows("v")).toEqual([2]);
});

test("an older copy of the store retains a newer volume and frees its CPU", async () => {
  const [dir, copy] = [`${cluster.directory}/marathon`, `${cluster.directory}/copy`];
  await marathon.stop();
  cpSync(dir, copy, { recursive: true });
  await startMarathon();
  await mesolite("apply", file("orders.json", db("/orders")));
  await marathon.stop();
  rmSync(dir, { recursive: true });
  cpSync(copy, dir, { recursive: true });
  await startMarathon();
  const reserved = async (): Promise<unknown> =>
    (await json<{ slaves: { reserved_resources: Record<string, unknown> }[] }>(`http://${cluster.masterAddress}/slaves`))
      .slaves[0]?.reserved_resources["orders"];
  await expect.poll(reserved).toMatchObject({ cpus: 0, mem: 0, disk: 10 });
  expect([await states("/orders"), rows("orders")]).toEqual([["retained"], [1]]);
});

test("data is deleted only on request, and on a terminal after a question", async () => {
  const [{ id }] = JSON.parse((await mesolite("volumes", "/orders", "--json")).output) as [{ id: string }];
  expect(onTerminal(`volumes delete ${id.slice(0, 8)}`, "")).toContain("Nothing was deleted");
  expect(onTerminal("remove -r --volumes /v", "n")).toContain("Nothing was deleted");
  expect([rows("orders"), await states("/v")]).toEqual([[1], ["in-use"]]);
  expect(onTerminal(`volumes delete ${id}`, "y")).toContain("is deleted");
  expect(await mesolite("remove", "/v/db")).toMatchObject({ status: 0, output: expect.stringContaining("is retained") });
  expect([rows("v").length, await states("/v")]).toEqual([1, ["retained"]]);
  expect(await mesolite("remove", "--volumes", "/v/db")).toMatchObject({
    status: 0,
    output: expect.stringContaining('deleting volume "data"'),
  });
  await expect.poll(() => [rows("orders"), rows("v")]).toEqual([[], []]);
});

test("apply sends no file if they conflict, and orders files by their dependencies", async () => {
  const marker = `${cluster.directory}/ready`;
  const check = { protocol: "COMMAND", command: { value: `test -e ${marker}` }, intervalSeconds: 1, delaySeconds: 0 };
  const web = file(
    "d/a-web.json",
    app("/d/web", { cmd: `test -e ${marker} || touch ${marker}.early; exec sleep 300`, dependencies: ["/d/db"] }),
  );
  const first = file("d/b-db.json", app("/d/db", { cmd: `sleep 2; touch ${marker}; exec sleep 300`, healthChecks: [check] }));
  expect((await mesolite("apply", web, first, file("conflict.json", app("/d/db/inner")))).status).toBe(1);
  expect(await json(`${url}/v2/apps?id=/d/`)).toEqual({ apps: [] });
  expect((await mesolite("apply", web, first)).status).toBe(0);
  expect(readdirSync(cluster.directory)).not.toContain("ready.early");
});

test("plan shows a canary, and versions shows which version a rollback may use", async () => {
  const next = app("/d/web", { instances: 2, upgradeStrategy: { canary: { instances: 1 } } });
  expect((await mesolite("plan", file("next.json", next))).output).toContain(
    '1 canary starts first; the deployment then pauses until "mesolite promote /d/web"',
  );
  await mesolite("apply", file("next.json", app("/d/web", { cmd: "exit 1" })), "--no-wait");
  const { output } = await mesolite("versions", "/d/web");
  expect(output).toMatch(/never +1 +current\n\S+ +yes +1\n$/);
  const version = /(\S+) +yes/.exec(output)?.[1] ?? "";
  expect((await mesolite("rollback", "/d/web", "--to", version)).status).toBe(0);
  expect((await json<{ app: { cmd: string } }>(`${url}/v2/apps/d/web`)).app.cmd).toContain("test -e");
});
