// Tests election and membership against three real servers: the contract that every implementation must meet, and failures
// specific to ZooKeeper.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { type Election, electionContract, ZkElection, ZkMembership } from "@mesolite/coordination";
import { readAcl, ZooKeeper } from "@mesolite/zookeeper";
import { eventually } from "../support/eventually.ts";
import {
  bytes,
  candidate,
  cleanups,
  ensemble,
  leader,
  logged,
  newGroup,
  relayed,
  sessionsOf,
  sessionTimeoutMs,
  text,
  useEnsemble,
} from "./leaders.ts";

useEnsemble();

describe("the election contract", () => {
  for (const { name, run } of electionContract) {
    test(name, async () => {
      const path = newGroup();
      await run({
        election: (): Election => new ZkElection({ sessions: sessionsOf(path), label: "json.info_" }),
        membership: () => new ZkMembership({ sessions: sessionsOf(path) }),
        until: async (condition) => void (await eventually("the condition", condition)),
      });
    });
  }
});

describe("elections", () => {
  test("candidates of other implementations count if they have the label info_ or none; other children do not", async () => {
    const path = newGroup();
    const raw = new ZooKeeper(`zk://${ensemble.connectString}${path}`);
    cleanups.push(() => raw.close());
    await raw.ensurePath("/log_replicas");
    await raw.create("/registry");
    const older = await raw.create("/info_", bytes("old"), { mode: "ephemeralSequential" });
    const plain = await raw.create("/", bytes("older still"), { mode: "ephemeralSequential" });
    const seen: (string | undefined)[] = [];
    const watch = await new ZkMembership({ sessions: sessionsOf(path) }).watchLeader((data) => void seen.push(text(data)));
    const ours = await candidate(path, { data: "ours" });
    await eventually("the first leads", () => seen.at(-1) === "old");
    await raw.delete(older);
    await eventually("the second leads", () => seen.at(-1) === "older still");
    expect(ours.changes).toEqual([]);
    await raw.delete(plain);
    await eventually("ours leads", () => ours.election.mayAct() && seen.at(-1) === "ours");
    expect(seen).toEqual([undefined, "old", "older still", "ours"]);
    watch.stop();
  });

  test("a partitioned leader stops acting before another is elected, within the session timeout plus 2 s", async () => {
    const path = newGroup();
    const relay = await relayed();
    const first = await leader(path, { servers: relay.servers, data: "first" });
    const second = await candidate(path, { data: "second" });
    const seen: (string | undefined)[] = [];
    await new ZkMembership({ sessions: sessionsOf(path, relay) }).watchLeader((data) => void seen.push(text(data)));
    await eventually("the follower knows the leader", () => seen.at(-1) === "first");
    const cutAtMs = performance.now();
    relay.cut();
    let actedUntilMs = 0;
    while (!second.election.mayAct()) {
      if (first.election.mayAct()) actedUntilMs = performance.now();
      if (performance.now() > cutAtMs + 20_000) throw new Error("no candidate took over");
      await sleep(5);
    }
    const ledAtMs = performance.now();
    expect(actedUntilMs).toBeGreaterThan(cutAtMs);
    expect(actedUntilMs).toBeLessThan(ledAtMs);
    expect(first.election.mayAct()).toBe(false);
    expect(first.changes).toEqual([true, false]);
    expect(ledAtMs - cutAtMs).toBeLessThan(sessionTimeoutMs + 2000);
    // The partitioned follower keeps its last known leader. After the partition heals, it gets a new session and learns the new
    // leader.
    expect(seen).toEqual([undefined, "first"]);
    relay.heal();
    await eventually("the follower learns the new leader", () => seen.at(-1) === "second");
    await first.election.resign();
    const again: boolean[] = [];
    await first.election.contend(bytes("first again"), (leading) => void again.push(leading));
    await second.election.resign();
    await eventually("the first leads again", () => again.includes(true) && seen.at(-1) === "first again");
    expect(logged.filter((line) => /session has expired/.test(line)).length).toBeGreaterThan(0);
  });

  test("a candidate finds its node if the response to the create was lost", async () => {
    const path = newGroup();
    const relay = await relayed();
    const observer = new ZooKeeper(`zk://${ensemble.connectString}${path}`);
    cleanups.push(() => observer.close());
    const sessions = sessionsOf(path, relay);
    const election = new ZkElection({ sessions, label: "json.info_" });
    await observer.ensurePath("/");
    for (let round = 0; round < 3; round++) {
      const changes: boolean[] = [];
      // Requests before the create get responses, but the create does not. The relay heals once the ephemeral node appears.
      const created = new Promise<readonly string[]>((resolve, reject) => {
        const poll = (): void => {
          const muted = observer.getChildren("/").then((children) => {
            if (children.length === 0) return poll();
            relay.heal();
            resolve(children);
          });
          muted.catch(reject);
        };
        observer.getChildren("/", { watch: poll }).catch(reject);
      });
      const create = sessions.client.create.bind(sessions.client);
      sessions.client.create = (...args) => {
        if (args[0].startsWith(`${path}/json`) && changes.length === 0) relay.mute();
        sessions.client.create = create;
        return create(...args);
      };
      await sessions.client.connected();
      await election.contend(bytes("me"), (leading) => void changes.push(leading));
      await eventually("the candidate leads", () => changes.includes(true));
      expect(await observer.getChildren("/")).toEqual(await created);
      await election.resign();
      await observer.sync("/");
      expect(await observer.getChildren("/")).toEqual([]);
    }
  });

  test("with credentials, nodes are world-readable and only the owner can write; errors name the rejected user", async () => {
    const path = newGroup();
    const owner = await leader(path, { credentials: "anna:secret" });
    const store = await owner.open();
    await store.load();
    await store.commit([{ key: "a", value: bytes("1") }]);
    const node = owner.election.electionNode() ?? "";
    expect((await owner.sessions.client.getAcl(node)).acl).toEqual([
      { permissions: 31, scheme: "digest", id: expect.stringMatching(/^anna:/) },
      ...readAcl,
    ]);
    const seen: (string | undefined)[] = [];
    await new ZkMembership({ sessions: sessionsOf(path) }).watchLeader((data) => void seen.push(text(data)));
    await eventually("every member sees the leader", () => seen.at(-1) === "me");
    const contend = (credentials?: string) =>
      new ZkElection({ sessions: sessionsOf(path, { credentials }), label: "json.info_" }).contend(bytes("x"), () => {});
    await expect(contend("bert:wrong")).rejects.toThrow(/ACL .*denies this operation to user "bert".*zk:\/\/ URL/);
    await expect(contend()).rejects.toThrow(/denies this operation to clients without credentials/);
    const refused = new ZkElection({ sessions: sessionsOf(path), label: "json.info_" });
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(refused.contend(bytes("x"), () => {})).rejects.toMatchObject({ name: "StoreError", fault: "io" });
    }
    expect(logged.join("\n")).not.toContain("secret");
  });

  test("a leader whose process was paused may not act, even before it receives any event", async () => {
    const ours = await leader(newGroup());
    expect(ours.election.mayAct()).toBe(true);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, sessionTimeoutMs); // Block this thread.
    expect(ours.election.mayAct()).toBe(false);
    expect(ours.changes).toEqual([true]);
    await eventually("the paused leader steps down", () => ours.changes.at(-1) === false);
  });

  test("deleting the election node deposes the leader", async () => {
    const path = newGroup();
    const ours = await leader(path);
    await ours.sessions.client.delete(ours.election.electionNode() ?? "");
    await eventually("deposed", () => ours.changes.at(-1) === false);
    expect(ours.election.mayAct()).toBe(false);
  });
});

describe("a complete ZooKeeper outage", () => {
  test("is logged once, and everything recovers automatically", async () => {
    const path = newGroup();
    const ours = await leader(path);
    const follower = sessionsOf(path);
    const seen: (string | undefined)[] = [];
    await new ZkMembership({ sessions: follower }).watchLeader((data) => void seen.push(text(data)));
    await eventually("the follower knows the leader", () => seen.at(-1) === "me");
    for (const index of [0, 1, 2]) await ensemble.killServer(index);
    await eventually("the leader steps down", () => ours.changes.at(-1) === false);
    await ours.election.resign();
    const again: boolean[] = [];
    await ours.election.contend(bytes("again"), (leading) => void again.push(leading));
    await sleep(5000);
    expect(logged.filter((line) => /has been reachable for/.test(line))).toHaveLength(2); // Each daemon logs one line.
    expect(seen).toEqual([undefined, "me"]);
    await Promise.all([0, 1, 2].map((index) => ensemble.restart(index)));
    await eventually("the candidate leads again", () => again.includes(true) && seen.at(-1) === "again");
    expect(logged.filter((line) => /reconnected to ZooKeeper/.test(line))).toHaveLength(2);
    const children = await ours.sessions.client.getChildren(path);
    expect(children).toHaveLength(1);
  });
});
