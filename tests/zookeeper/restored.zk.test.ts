// @module-tag slow
// Tests a server whose data directory is restored from an older copy, as after a disk failure, while its clients have seen newer
// state.
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { ZooKeeper } from "@mesolite/zookeeper";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { runProgram, start } from "../support/program.ts";
import { type Ensemble, startEnsemble } from "./ensemble.ts";
import { startRelay } from "./relay.ts";

const open: ZooKeeper[] = [];
let ensemble: Ensemble;

beforeEach(async (context) => {
  need(context, "zookeeper");
  ensemble = await startEnsemble(1);
});

afterEach(async () => {
  await Promise.all(open.splice(0).map((zk) => zk.close()));
  await ensemble?.stop();
});

/** Copies a data directory of the only server, which must be stopped. */
function copyData({ servers }: Ensemble, from: string, to: string): void {
  const at = (name: string): string => join(servers[0]!.directory, name);
  rmSync(at(to), { recursive: true, force: true });
  cpSync(at(from), at(to), { recursive: true });
}

async function client(address: string, sessionTimeoutMs = 2000): Promise<ZooKeeper> {
  const zk = new ZooKeeper(address, { sessionTimeoutMs });
  open.push(zk);
  await zk.connected(20_000);
  return zk;
}

test("a restore expires both older and newer sessions, while a long partition alone does not", async () => {
  const address = `zk://${ensemble.connectString}/`;
  const relay = await startRelay(ensemble.servers[0]!.port);
  onTestFinished(() => relay.close());
  // The restarted server expires this session after its timeout, and on a busy machine takes seconds for its first handshake.
  const early = await client(`zk://127.0.0.1:${relay.port}/`, 8000);
  await early.create("/before");

  // A starting server may leave a connection hanging while the session's time runs, so the client is let through only when it serves.
  relay.cut();
  await ensemble.killServer(0);
  copyData(ensemble, "data", "copy");
  await eventually("the session is at risk", () => early.safeForMs() === 0);
  await ensemble.restart(0);
  relay.heal();
  await early.connected(20_000);
  expect(await early.exists("/before")).toBeDefined();

  const late = await client(address);
  for (let i = 0; i < 20; i++) await late.create(`/after${i}`);
  await early.exists("/after19");
  await ensemble.killServer(0);
  copyData(ensemble, "copy", "data");
  await ensemble.restart(0);
  await eventually("both sessions have expired", () => [early, late].every(({ state }) => state.kind === "expired"));
  const next = await client(address);
  expect(await next.exists("/after19")).toBeUndefined();
});

test("a master regains leadership", async () => {
  await ensemble.killServer(0);
  copyData(ensemble, "data", "copy");
  await ensemble.restart(0);
  const flags = ["--ip=127.0.0.1", "--port=0", "--quorum=1", `--zk=zk://${ensemble.connectString}/mesos`];
  const directory = ensemble.servers[0]!.directory;
  const master = start("mesos-master", [...flags, `--work_dir=${directory}/master`, "--zk_session_timeout=2secs"]);
  const elections = (): number => master.output().split("Elected as the leading master!").length - 1;
  try {
    await eventually("the master is elected", () => elections() === 1);
    await ensemble.killServer(0);
    copyData(ensemble, "copy", "data");
    await ensemble.restart(0);
    await eventually("the master is elected again", () => elections() === 2);
    const found = await runProgram("mesos-resolve", [`zk://${ensemble.connectString}/mesos`]);
    expect(found).toEqual({ status: 0, output: `${/leads at master@(\S+)/.exec(master.output())?.[1]}\n` });
  } finally {
    await master.stop();
  }
});
