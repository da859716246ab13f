// Clients that never retry use two masters or two Marathons while the leader changes.
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { startEnsemble } from "./ensemble.ts";
import { startRelay } from "./relay.ts";

const json = (method: string, body: unknown): RequestInit => ({
  method,
  headers: { "Content-Type": "application/json" },
  body: JSON.stringify(body),
});

const daemons = [
  {
    name: "marathon",
    flags: "--master=127.0.0.1:1 --http_address=127.0.0.1 --http_port=0 --zk_session_timeout=4000 --data_dir",
    path: "/v2/apps",
    // A repeated request would get 409.
    write: (id: string) => json("POST", { id, cmd: "true", instances: 0 }),
    noLeader: "502 .*Could not determine the current leader",
  },
  {
    name: "mesos-master",
    flags: "--ip=127.0.0.1 --port=0 --quorum=1 --zk_session_timeout=4secs --work_dir",
    path: "/weights",
    write: (role: string) => json("PUT", [{ role, weight: 2 }]),
    noLeader: "503 (No leader elected|Master has not finished recovery)",
  },
];

describe.each(daemons)("$name", ({ name, flags, path, write, noLeader }) => {
  async function startPair() {
    const scratch = scratchDir("handover");
    onTestFinished(() => scratch.remove());
    const ensemble = await startEnsemble(1);
    onTestFinished(() => ensemble.stop());
    const relay = await startRelay(ensemble.servers[0].port);
    onTestFinished(() => relay.close());
    const startOne = async (dir: string) => {
      const common = ["--hostname=127.0.0.1", `--zk=zk://127.0.0.1:${relay.port}/group`];
      const program = start(name, [...common, ...`${flags}=${join(scratch.path, dir)}`.split(" ")]);
      onTestFinished(() => program.stop());
      const url = await eventually(program.output, () => /listens at (\S+)/.exec(program.output())?.[1], 60_000);
      await eventually(program.output, async () => (await fetch(url + path)).ok);
      return { program, url };
    };
    return { relay, leader: await startOne("a"), standby: await startOne("b") };
  }

  const outcomeOf = (url: string, init?: RequestInit): Promise<string> =>
    fetch(url + path, init).then(
      async (response) => `${response.status} ${await response.text()}`.replace(/^20.*/s, "ok"),
      (error: Error) => String(error.cause),
    );
  const storedCount = async (url: string): Promise<number> =>
    new Set((await (await fetch(url + path)).text()).match(/item-\d+/g)).size;

  test("no request fails when the leader is stopped", async (context) => {
    need(context, "zookeeper");
    const { leader, standby } = await startPair();
    const outcomes: string[] = [];
    const load = { writes: 0, isRunning: true };
    const clients = [true, true, true, false].map(async (isWriter) => {
      while (load.isRunning) outcomes.push(await outcomeOf(standby.url, isWriter ? write(`item-${load.writes++}`) : undefined));
    });
    await eventually("the load runs", () => load.writes > 20);
    await leader.program.stop();
    load.isRunning = false;
    await Promise.all(clients);
    expect(new Set(outcomes)).toEqual(new Set(["ok"]));
    expect(await storedCount(standby.url)).toBe(load.writes);
  });

  test("requests wait through a short outage of ZooKeeper, and fail in a long one", { tags: ["slow"] }, async (context) => {
    need(context, "zookeeper");
    const { relay, leader, standby } = await startPair();
    relay.cut();
    await eventually("the leader steps down", () => leader.program.output().includes("no longer the leader"));
    const outcomes = [leader, standby].flatMap(({ url }, index) => [outcomeOf(url), outcomeOf(url, write(`item-${index}`))]);
    await eventually("the outage lasts", () => leader.program.output().includes("has been reachable for"));
    relay.heal();
    expect(await Promise.all(outcomes)).toEqual(Array(4).fill("ok"));
    expect(await storedCount(standby.url)).toBe(2);

    relay.cut();
    await expect.poll(() => outcomeOf(standby.url), { timeout: 60_000 }).toMatch(new RegExp(noLeader));
  });
});
