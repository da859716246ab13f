import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { evictableContainers } from "../eviction/evictable-containers.ts";
import { StorageGuard } from "./storage-guard.ts";

const megabyte = randomBytes(2 ** 20);

/** The team `data` has a limit of 100 MiB, of which it stores 80 on other machines. The team `shop` has none. */
function machine(isEnforced = true) {
  const dir = mkdtempSync(`${tmpdir()}/storage-guard-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  let exit;
  const backend = {
    launch: async () => ({ kind: "started" }),
    kill: async (containerId) => exit({ containerId, exit: { kind: "signaled", signal: 9 } }),
    onExit: (listener) => (exit = listener),
    onThrottled: () => () => {},
  };
  const evictable = evictableContainers(backend as never, () => {});
  const roles = { db: "data", import: "data/etl", web: "shop" };
  const events: string[] = [];
  const state = { stored: {}, limit: 100, nowMs: 0 };
  const guard = new StorageGuard({
    containers: evictable,
    policyOf: (role) =>
      role === "shop"
        ? undefined
        : { apps: [], role: "data", task_limits: { disk: state.limit }, enforces_disk_limit: isEnforced },
    roleOf: (id) => roles[id],
    volumes: () => Object.entries(roles).map(([id, role]) => ({ role, path: `${dir}/${id}` })),
    elsewhereMiB: () => 80,
    onMeasured: (stored) => (state.stored = stored),
    warn: (message) => events.push(message),
  });
  const containers = guard.watch(evictable);
  containers.onThrottled(({ containerId, message }) => events.push(`${containerId}: ${message}`));
  containers.onExit(({ containerId, limitation }) => events.push(`${containerId}: ${limitation?.message}`));
  for (const id of Object.keys(roles)) for (const name of [id, `${id}-sandbox`]) mkdirSync(`${dir}/${name}`);
  return {
    state,
    dir,
    start(id: string, command = "write") {
      const volumes = [{ hostPath: `${dir}/${id}`, isPersistent: true }];
      return containers.launch({ containerId: id, sandboxDir: `${dir}/${id}-sandbox`, command, volumes } as never, 1);
    },
    async write(sizes: Record<string, number>) {
      for (const [name, size] of Object.entries(sizes))
        for (let i = 0; i < size; i++) writeFileSync(`${dir}/${name}/${state.nowMs}-${i}`, megabyte);
      await guard.check((state.nowMs += 60_000));
      return events.splice(0);
    },
  };
}

test("warns a team, and then stops only its writer, until it has freed space", async () => {
  const { start, write, state, dir } = machine();
  for (const id of ["db", "import", "web"]) await start(id);
  expect(await write({ db: 2, web: 30 })).toEqual([]);
  expect(state.stored).toEqual({ data: 3 });
  expect(await write({ "import-sandbox": 5 })).toEqual([
    "import: This task is adding data, and the team data stores 88MB of its limit of 100MB. Above it, tasks that add data are stopped",
  ]);
  expect(await write({ import: 14 })).toEqual([]);
  const stopped =
    /^import: Team disk limit exceeded: the team data stores \d+MB of its limit of 100MB, and this task added \d+MB/;
  for (const size of [4, 20, 20]) {
    expect((await write({ import: size })).at(-1)).toMatch(stopped);
    expect(await start("import")).toMatchObject({ kind: state.nowMs < 360_000 ? "started" : "failed" });
  }
  expect(await start("import", "clean up")).toEqual({ kind: "started" });
  rmSync(`${dir}/import`, { recursive: true });
  mkdirSync(`${dir}/import`);
  expect(await write({})).toEqual([]);
  expect(await start("import")).toEqual({ kind: "started" });
});

test("data from before a lower limit stops nothing, and a volume without a task counts", async () => {
  const { start, write, state } = machine();
  await start("db");
  await write({ db: 5, import: 10 });
  state.limit = 10;
  expect([await write({}), await write({}), state.stored]).toEqual([[], [], { data: 16 }]);
});

test("a limit that is not enforced only warns", async () => {
  const { start, write } = machine(false);
  await start("import");
  await write({});
  expect(await write({ import: 40 })).toEqual([
    "import: This task is adding data, and the team data stores 121MB of its limit of 100MB",
  ]);
});
