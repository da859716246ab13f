/** `mesolite leave` and the evacuation routes. The member daemons are real, and the master and Marathon are stand-ins. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProgram } from "../../../tests/support/program.ts";
import { type TestCluster, withFakeZooKeeper } from "../../member-server/test/test-cluster.ts";

type Machine = TestCluster["machines"][number];

const leave = ({ layout }: Machine, ...args: string[]) =>
  runProgram("mesolite", ["leave", "--dir", layout.dir, ...args], {
    env: { XDG_CONFIG_HOME: join(layout.dir, "..") },
    timeoutMs: 60_000,
  });

/** Without the credential, `leave` starts no agent to stop the tasks. */
async function stopWithoutTasks(machine: Machine): Promise<void> {
  await machine.stop();
  rmSync(machine.layout.credential);
}

/** Gives the machine an agent with one instance, which has moved after one poll. Returns the changes that the stand-ins receive. */
function withAgent(cluster: TestCluster, { options: { name, ip } }: Machine, disks: readonly object[] = []): string[] {
  const changes: string[] = [];
  const agent = {
    id: `agent-of-${name}`,
    hostname: ip,
    pid: `slave(1)@${ip}:${cluster.ports.agent}`,
    active: true,
    attributes: { machine: name },
    reserved_resources_full: { db: disks.map((disk) => ({ name: "disk", disk })) },
  };
  const web = { appId: "/web", instances: 1, method: "replace", status: "moving", text: "a replacement is starting" };
  cluster.override = ({ method, url = "" }, { type }) => {
    if (url.includes("/slaves")) return { slaves: [agent] };
    if (type?.includes("_AGENT")) changes.push(type);
    if (!url.includes(`/evacuations/${agent.id}`)) return undefined;
    if (method !== "DELETE" && !url.includes("dryRun=true")) changes.push(`${method} evacuation`);
    return method === "PUT" ? { remaining: 1, apps: [web] } : { remaining: 0, apps: [] };
  };
  return changes;
}

test("a machine without volumes leaves without --yes, after its instances have moved", { timeout: 90_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const changes = withAgent(cluster, b);
  const evacuate = (name: string) => a.client(b.credential).connection.request("POST", `/v2/cluster/machines/${name}/evacuation`);
  await expect(evacuate("a")).rejects.toMatchObject({ code: "forbidden" });
  await stopWithoutTasks(b);
  const { status, output } = await leave(b);
  expect(output).toMatch(/\/web \(1 instance\): moves.*b has left the cluster/s);
  expect([status, ...new Set(changes)]).toEqual([0, "DEACTIVATE_AGENT", "PUT evacuation", "GET evacuation", "MARK_AGENT_GONE"]);
  expect([(await a.client().status()).machines.length, existsSync(b.layout.machine)]).toEqual([1, false]);
});

test("a machine stays in the cluster until its volumes have moved", { timeout: 90_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const changes = withAgent(cluster, b);
  const volume = { id: "v1", owner: "/db", containerPath: "data", status: "waiting" };
  let left = [{ ...volume, status: "failed", message: "the disk is full" }];
  const others = cluster.override;
  cluster.override = (request, body) => {
    if (!request.url?.includes("/evacuations/")) return others?.(request, body);
    const volumes = request.method === "PUT" ? [volume] : left;
    return { step: "evacuating", options: { moveVolumes: true }, remaining: volumes.length, apps: [], volumes };
  };
  await stopWithoutTasks(b);
  expect(await leave(b, "--move-volumes", "--force", "--yes")).toMatchObject({ status: 1 });
  expect(await leave(b, "--move-volumes", "--yes")).toMatchObject({
    status: 1,
    output: expect.stringContaining("the disk is full"),
  });
  expect([changes, existsSync(b.layout.machine)]).toEqual([[], true]);
  left = [];
  expect([(await leave(b, "--move-volumes")).status, ...new Set(changes)]).toEqual([0, "MARK_AGENT_GONE"]);
});

test("volumes that no running app uses need --yes too, and survive where the command says", { timeout: 90_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const changes = withAgent(cluster, b, [{ persistence: { id: "v2" }, source: { type: "MOUNT", mount: { root: "/mnt/ssd" } } }]);
  const volume = join(b.layout.workDir("agent"), "volumes/roles/db/v1");
  mkdirSync(volume, { recursive: true });
  writeFileSync(join(volume, "table"), "rows");
  await stopWithoutTasks(b);
  expect(await leave(b)).toMatchObject({ status: 1, output: expect.stringMatching(/db\/v1.*\/mnt\/ssd.*--yes/s) });
  expect(changes).toEqual([]);
  const { status, output } = await leave(b, "--yes");
  const [, kept = "", other] = /Its persistent volumes are in:\n +(\S+)\n +(\S+)\n/.exec(output) ?? [];
  expect([status, readFileSync(join(kept, "table"), "utf8"), other]).toEqual([0, "rows", "/mnt/ssd"]);
});

test("the last master leaves only with --force and --yes, and keeps the cluster's keys", { timeout: 90_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  await cluster.add("b", "agent", a);
  expect(await leave(a)).toMatchObject({ status: 1, output: expect.stringMatching(/last master.*--force/s) });
  expect(await leave(a, "--force")).toMatchObject({ status: 1, output: expect.stringMatching(/last master.*: b\..*--yes/s) });
  await stopWithoutTasks(a);
  const { status, output } = await leave(a, "--force", "--yes");
  expect(output).not.toMatch(/cluster remove|Join another master/);
  const kept = /kept in (\S+), including the cluster's keys/.exec(output)?.[1] ?? "";
  expect([status, existsSync(join(kept, "private/cluster-keys.json"))]).toEqual([0, true]);
});

test("leave on an outdated copy resets only that copy, even with --force", { timeout: 90_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const changes = withAgent(cluster, b);
  await stopWithoutTasks(b);
  const { ip } = await b.copy().setUpAgain();
  expect(await leave(b)).toMatchObject({ status: 1, output: expect.stringMatching(/"mesolite join" instead.*--yes/s) });
  expect(await leave(b, "--force", "--yes")).toMatchObject({
    status: 0,
    output: expect.stringContaining("cluster is unchanged"),
  });
  expect([changes, (await a.client().status()).machines[1]?.ip, existsSync(b.layout.machine)]).toEqual([[], ip, false]);
});
