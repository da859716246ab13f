import type { VolumeOperation } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { listNotices, restoredStore, runToCompletion, unmarkedOldCopies } from "../src/index.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { measure } from "./measured-volumes.ts";
import {
  finishAll,
  hosts,
  loseFirstAgent,
  mounting,
  move,
  moveUntil,
  named,
  own,
  report,
  reserved,
  route,
  run,
  running,
  show,
  start,
  summary,
  transfer,
  volumes,
} from "./operated-volumes.ts";
import { places, resident } from "./resident-app.ts";
import { teams } from "./teams.ts";

describe("a move", () => {
  it("holds the target and copies while the app runs, and then switches without any timer", () => {
    const c = running();
    expect(c.http("POST", `${route}?dryRun=true`, move).json.operations).toMatchObject([
      { step: "planned", stops: ["/shop/db"] },
    ]);
    const id = start(c, move);
    expect([hosts(c), reserved(c, "agent-1")]).toEqual([["host-0"], ["cpus", "disk", "mem", "ports"]]);
    expect(transfer(c)).toMatchObject({ kind: "copy", sourceAgentId: "agent-0", isFinal: false });
    report(c, { state: "running", doneBytes: 5, totalBytes: 9 });
    expect(show(c, id)).toMatchObject({ step: "copying", doneBytes: 5, totalBytes: 9, from: "host-0", to: "host-1" });
    report(c);
    c.offerFree();
    expect([hosts(c), transfer(c)]).toMatchObject([[], { isFinal: true }]);
    report(c);
    c.offerFree();
    expect([hosts(c), show(c, id).step]).toEqual([["host-1"], "starting"]);
    c.advance(11_000); // The app has no health check, so it must stay up for a moment.
    expect(show(c, id).step).toBe("done");
    expect([summary(c), reserved(c, "agent-0")]).toEqual([["host-0 moved", "host-1 in-use"], ["disk"]]);
    expect(c.http("GET", "/v2/history?app=/shop/db").text).toContain("its volumes were moved to host-1");
    c.http("PUT", "/v2/apps/shop/db", { instances: 2 });
    c.advance(7_000);
    expect([hosts(c).length, summary(c)]).toEqual([2, expect.arrayContaining(["host-0 moved"])]);
  });

  it.each([false, true])("takes all connected volumes and their users along (at quota: %s)", (isAtQuota) => {
    const c = running(mounting("/shop/db", own("data"), named("a")), mounting("/shop/web", named("a"), named("b")));
    if (isAtQuota) c.rolesAtQuota.add("shop");
    if (isAtQuota) c.http("POST", "/v2/apps", sleepApp("/shop/waiting", 1, { role: "shop" }));
    expect(run(c, { ...move, target: "/shop/b" }).stops.toSorted()).toEqual(["/shop/db", "/shop/web"]);
    expect([hosts(c), hosts(c, "/shop/web")]).toEqual([["host-1"], ["host-1"]]);
    expect(summary(c)).toEqual([...Array(3).fill("host-0 moved"), ...Array(3).fill("host-1 in-use")]);
  });

  it("moves replicas one after another, keeps their numbers, and stops after a failure", () => {
    const c = running(resident("/shop/db", 3, { instanceNumbers: true }));
    start(c, move);
    report(c);
    report(c);
    c.advance(15_000);
    expect(c.transfers.size).toBe(1);
    report(c, { state: "failed" });
    expect(c.http("GET", route).json.operations).toMatchObject([{ step: "cancelled" }, { step: "failed" }, { step: "done" }]);
    expect(hosts(c).sort()).toEqual(["host-0", "host-0", "host-1"]);
    expect(new Set(c.marathon.state.instances.ofApp("/shop/db").map(({ number }) => number))).toEqual(new Set([0, 1, 2]));
  });

  it.each([
    ["not enough cpus", { cpus: 3 }],
    ["port 31005 is not free", { requirePorts: true, portDefinitions: [{ port: 31_005 }] }],
  ])("stops nothing if the target does not fit: %s", (text, needs) => {
    const c = running(resident("/shop/db", 1, needs));
    c.http("POST", "/v2/apps", sleepApp("/other", 1, { ...needs, constraints: [["hostname", "IS", "host-1"]] }));
    c.advance(7_000);
    const id = start(c, move);
    c.advance(60_000);
    expect(show(c, id)).toMatchObject({ step: "failed", message: expect.stringContaining(text) });
    expect(c.calls.filter(({ type }) => type === "KILL")).toEqual([]);
    expect(run(c, { ...move, to: undefined }).to).toBe("host-2");
  });

  it.each(["reserving", "copying", "stopping", "finishing", "starting"])("continues after a failover while %s", (step) => {
    const c = running();
    const id = moveUntil(c, step);
    c.transfers.clear();
    c.restart();
    finishAll(c);
    expect([show(c, id).step, hosts(c), summary(c)]).toEqual(["done", ["host-1"], ["host-0 moved", "host-1 in-use"]]);
  });

  it.each(["reserving", "copying", "stopping", "finishing"])("leaves only the old copy if it is cancelled while %s", (step) => {
    const c = running();
    const before = places(c, "/shop/db");
    expect(c.http("DELETE", `${route}/${moveUntil(c, step)}`).json.step).toBe("cancelled");
    c.advance(20_000);
    expect([places(c, "/shop/db"), reserved(c, "agent-1"), c.transfers.size]).toEqual([before, [], 0]);
  });

  it.each([
    ["agent-0", "done", ["disk"]],
    ["agent-1", "failed", ["cpus", "disk", "mem", "ports"]],
  ])("copes with a drain of %s", (agentId, step, left) => {
    const c = running();
    const id = moveUntil(c, "copying");
    expect(c.http("PUT", `/v2/evacuations/${agentId}`, {}).status).toBeLessThan(300);
    finishAll(c);
    expect([show(c, id).step, reserved(c, "agent-0"), hosts(c).length]).toEqual([step, left, 1]);
  });

  it.each(["unreachable", "missing"])("fails without a final pass if a writer is %s, because it may still write", (loss) => {
    const c = running();
    const id = moveUntil(c, "stopping");
    c.obeysKills = false;
    if (loss === "unreachable") loseFirstAgent(c, "TASK_UNREACHABLE");
    else c.dispatch({ kind: "missingAgentsListed", agents: [{ id: "agent-0", sinceMs: c.nowMs }] });
    c.advance(7_000);
    expect(show(c, id)).toMatchObject({ step: "failed", message: expect.stringContaining("host-0 is not reachable") });
    expect([c.transfers.size, reserved(c, "agent-1"), volumes(c).map(({ host }) => host)]).toEqual([0, [], ["host-0"]]);
  });

  it("is the explanation while the app is stopped", () => {
    const c = running();
    const id = moveUntil(c, "finishing");
    expect(c.http("GET", "/v2/apps/shop/db/explain").text).toContain(id.slice(0, 8));
  });

  it("cannot be cancelled after the switch", () => {
    const c = running();
    expect(c.http("DELETE", `${route}/${moveUntil(c, "starting")}`).status).toBe(409);
  });

  it("retries the final pass, ignores the result of an earlier attempt, and then returns to the old copy", () => {
    const c = running();
    const before = places(c, "/shop/db");
    const id = moveUntil(c, "finishing");
    const [transferId = ""] = c.transfers.keys();
    for (let i = 0; i < 4; i++) {
      expect(hosts(c)).toEqual([]);
      report(c, { state: "failed", isRetryable: true, message: "connection lost" });
      c.advance(3_000);
      c.dispatch({ kind: "transferReported", operationId: id, transferId, status: { state: "done", doneBytes: 0 } });
    }
    expect(show(c, id)).toMatchObject({ step: "failed", message: "connection lost" });
    expect([places(c, "/shop/db"), reserved(c, "agent-1")]).toEqual([before, []]);
  });

  it("reserves again if the master has dropped the reservation", () => {
    const c = running();
    const id = moveUntil(c, "reserving");
    c.offerFree();
    expect(reserved(c, "agent-1")).toContain("disk");
    c.reservations.missed("agent-1", []);
    finishAll(c);
    expect([show(c, id).step, hosts(c)]).toEqual(["done", ["host-1"]]);
  });

  it.each([
    ["PUT", { cmd: "new" }, "done", ["host-0 moved", "host-1 in-use"]],
    ["PUT", { instances: 0 }, "done", ["host-0 moved", "host-1 suspended"]],
    ["PUT", { mem: 1024 }, "failed", ["host-0 in-use"]],
    ["PUT", { constraints: [["hostname", "IS", "host-0"]] }, "failed", ["host-0 in-use"]],
    ["DELETE", undefined, "done", ["host-0 moved", "host-1 appRemoved"]],
  ])("copes with %s %j", (method, body, step, expected) => {
    for (const during of ["copying", "finishing"]) {
      const c = running();
      const id = moveUntil(c, during);
      expect(c.http(method, "/v2/apps/shop/db", body).status).toBe(200);
      finishAll(c);
      c.advance(12_000);
      expect([show(c, id).step, summary(c), c.http("GET", "/v2/deployments").json]).toEqual([step, expected, []]);
    }
  });

  it("waits for a job run, and holds back the next one", () => {
    const c = running(mounting("/shop/db", named("a")));
    c.http("POST", "/v1/jobs", { id: "shop.report", run: { cmd: "x", cpus: 0.1, mem: 32, disk: 0, volumes: [named("a")] } });
    c.http("POST", "/v1/jobs/shop.report/runs");
    c.advance(7_000);
    const id = start(c, move);
    report(c);
    expect([show(c, id).message, c.running().length]).toEqual([expect.stringContaining("Waiting for the job run"), 2]);
    c.update(c.running()[1]!.info.task_id.value, "TASK_FINISHED");
    c.advance(1_000);
    c.http("POST", "/v1/jobs/shop.report/runs");
    c.advance(7_000);
    expect(c.running()).toEqual([]);
    finishAll(c);
    expect(c.running().map(({ agent }) => agent.hostname)).toEqual(["host-1", "host-1"]);
  });

  it.each([own("data"), named("a")])("is not undone by an older backup of Marathon's store: %j", (volume) => {
    const c = running(mounting("/shop/db", volume));
    const backup = new Map(c.store);
    run(c, move);
    const moved = places(c, "/shop/db");
    start(c, { ...move, to: "host-2" });
    const restored = restoredStore(c.store, backup, c.nowMs);
    c.store.clear();
    for (const [key, value] of restored) c.store.set(key, value);
    c.restart();
    c.advance(40_000);
    expect([places(c, "/shop/db"), reserved(c, "agent-2")]).toEqual([moved, []]);
  });
});

describe("a restore", () => {
  const backUp = (c: FakeCluster): VolumeOperation => run(c, { kind: "backup", target: "/shop/db" });
  const restore = { kind: "restore", target: "/shop/db" };

  it.each([own("data"), named("a")])("needs only disk on a full agent, and keeps the old copy: %j", (volume) => {
    const c = running({ ...mounting("/shop/db", volume), cpus: 4 });
    const { backup } = backUp(c);
    expect(run(c, restore).backup).toEqual(backup);
    expect([hosts(c), summary(c)]).toEqual([["host-0"], ["host-0 in-use", "host-0 replaced"]]);
  });

  it.each(["TASK_UNREACHABLE", "TASK_GONE_BY_OPERATOR"] as const)(
    "brings all connected volumes to another agent after %s",
    (state) => {
      const c = running(mounting("/shop/db", own("data"), named("a")), mounting("/shop/web", named("a"), named("b")));
      backUp(c);
      if (state === "TASK_UNREACHABLE") start(c, { kind: "export", target: "/shop/a" }); // It must not hold up the restore.
      const lost = loseFirstAgent(c, state);
      expect(c.http("POST", route, move).json.message).toContain("mesolite volumes restore");
      expect(c.transfers.size).toBe(0);
      run(c, restore);
      c.away.clear();
      for (const id of lost) c.update(id, "TASK_RUNNING");
      c.advance(20_000);
      expect([hosts(c), hosts(c, "/shop/web")]).toEqual([["host-1"], ["host-1"]]);
      expect(summary(c)).toEqual([...Array(3).fill("host-0 replaced"), ...Array(3).fill("host-1 in-use")]);
    },
  );

  it.each([own("data"), named("a")])("does not wait until a missing agent is marked unreachable: %j", (volume) => {
    const c = running(mounting("/shop/db", volume));
    backUp(c);
    c.away.add("agent-0");
    c.obeysKills = false;
    c.dispatch({ kind: "missingAgentsListed", agents: [{ id: "agent-0", sinceMs: c.nowMs }] });
    run(c, restore);
    c.obeysKills = true;
    c.advance(20_000);
    expect(hosts(c)).toEqual(["host-1"]);
  });

  it.each([true, false])("chooses another agent if its own turns out to be dead (before the reservation: %s)", (isEarly) => {
    const c = running(resident("/shop/db", 2));
    backUp(c);
    c.obeysKills = false;
    const { operations } = c.http("POST", route, restore).json;
    if (!isEarly) c.advance(3_000);
    c.away.add("agent-0");
    c.dispatch({ kind: "missingAgentsListed", agents: [{ id: "agent-0", sinceMs: c.nowMs }] });
    finishAll(c);
    for (const { id } of operations) expect(show(c, id)).toMatchObject({ step: "done", to: expect.stringMatching(/host-[12]/) });
  });

  it("a failed backup needs attention until the next one succeeds", () => {
    const c = running();
    const notices = () => runToCompletion(listNotices(c.marathon.state, c.nowMs)).notices;
    start(c, { kind: "backup", target: "/shop/db" });
    for (const agents of [[{ id: "agent-0", sinceMs: c.nowMs }], []]) {
      c.dispatch({ kind: "missingAgentsListed", agents });
      c.advance(2_000);
    }
    expect(notices()).toMatchObject([{ kind: "backupFailed", id: "/shop/db", cause: "host-0 is not reachable" }]);
    backUp(c);
    expect(notices()).toEqual([]);
  });

  it.each([true, false])("avoids the missing agents that the master still offers (missing before the request: %s)", (isEarly) => {
    const c = running();
    backUp(c);
    const lose = (...ids) => c.dispatch({ kind: "missingAgentsListed", agents: ids.map((id) => ({ id, sinceMs: c.nowMs })) });
    lose("agent-0", ...(isEarly ? ["agent-1"] : []));
    const [{ id }] = c.http("POST", route, restore).json.operations;
    c.advance(7_000);
    lose("agent-0", "agent-1");
    finishAll(c);
    expect(show(c, id)).toMatchObject({ step: "done", to: "host-2" });
  });

  it.each([own("data"), named("a")])("fills another app's volume before its first start: %j", (volume) => {
    const c = running();
    backUp(c);
    c.http("POST", "/v2/apps", mounting("/staging/db", volume));
    start(c, { kind: "restore", target: "/staging/db", from: "/shop/db" });
    const filled = JSON.stringify(transfer(c));
    expect(hosts(c, "/staging/db")).toEqual([]);
    finishAll(c);
    expect(filled).toContain(places(c, "/staging/db")[0]!.split(" ")[1]);
  });

  it("copies an old copy back, or into a named volume that no definition has yet", () => {
    const c = running();
    const [from = ""] = run(c, move).volumeIds;
    start(c, { ...restore, from: from.slice(0, 8) });
    expect(transfer(c)).toMatchObject({ kind: "copy", sourceAgentId: "agent-0", isFinal: true });
    finishAll(c);
    expect(summary(c)).toEqual(["host-0 moved", "host-1 in-use", "host-1 replaced"]);
    run(c, { kind: "restore", target: "/shop/data", from });
    const copy = volumes(c).find(({ name }) => name === "/shop/data");
    c.http("POST", "/v2/apps", mounting("/shop/web", named("data")));
    c.advance(12_000);
    expect(places(c, "/shop/web")).toEqual([`agent-0 ${copy?.persistenceId}`]);
  });
});

describe.each([own("data"), named("a")])("a lost store that is restored from before an operation: %j", (volume) => {
  const explanation = (c: FakeCluster): string => c.http("GET", "/v2/apps/shop/db/explain").text;
  const crash = (c: FakeCluster): void => c.update(c.running()[0]!.info.task_id.value, "TASK_KILLED");
  const found = (c: FakeCluster): string | undefined => volumes(c).find((one) => one.retainedBecause === "discovered")?.id;

  function rebuild(
    c: FakeCluster,
    backup: Map<string, Uint8Array>,
    content?: "partial" | "unused" | "mounted" | "outdated",
  ): void {
    c.store.clear();
    c.transfers.clear();
    for (const [key, value] of restoredStore(new Map(), backup, c.nowMs)) c.store.set(key, value);
    c.restart(3);
    c.advance(25_000);
    measure(c, () => ({ content }));
    c.advance(12_000);
  }

  it.each(["nothing", "the volume", "the old copies"])("continues with the latest copy (also unknown: %s)", (unknown) => {
    const c = running(mounting("/shop/db", volume));
    const backup = new Map([...c.store].filter(([key]) => unknown !== "the volume" || !/^(instances|named-vol)/.test(key)));
    const old = [run(c, move), run(c, { kind: "import", target: "/shop/db" })].flatMap(({ volumeIds }) => volumeIds);
    if (unknown === "the old copies") for (const id of old) c.http("DELETE", `/v2/volumes/${id}`);
    c.advance(7_000);
    const [latest, launches] = [places(c, "/shop/db"), c.tasks.size];
    rebuild(c, backup, "mounted");
    expect(c.tasks.size).toBe(launches);
    measure(c);
    c.advance(12_000);
    expect([places(c, "/shop/db"), c.tasks.size, found(c)]).toEqual([latest, launches + 1, undefined]);
  });

  it("never uses a partial copy", () => {
    const c = running(mounting("/shop/db", volume));
    const [backup, before] = [new Map(c.store), places(c, "/shop/db")];
    moveUntil(c, "finishing");
    rebuild(c, backup, "partial");
    expect(places(c, "/shop/db")).toEqual(before);
    c.http("PUT", "/v2/apps/shop/db", { instances: 2 });
    c.advance(12_000);
    expect(summary(c)).toContain("host-1 unfinished");
  });

  it.each(["restore", "delete"])("lets the user decide about a copy that no task has used: %s", (choice) => {
    const c = running(mounting("/shop/db", volume));
    const backup = new Map(c.store);
    moveUntil(c, "finishing");
    rebuild(c, backup, "unused");
    expect([hosts(c), explanation(c)]).toEqual([[], expect.stringContaining(`--from ${found(c)?.slice(0, 8)}`)]);
    expect(c.http("POST", route, move).json.message).toContain("newer copy");
    if (choice === "delete") c.http("DELETE", `/v2/volumes/${found(c)}`);
    else run(c, { kind: "restore", target: "/shop/db", from: found(c) });
    c.advance(12_000);
    expect([hosts(c), found(c)]).toEqual([["host-0"], undefined]);
  });

  it("lets the user decide if both copies have been used", () => {
    const c = running(mounting("/shop/db", volume));
    const backup = new Map(c.store);
    run(c, move);
    c.away.add("agent-1");
    crash(c);
    rebuild(c, backup);
    c.away.clear();
    c.restart(4);
    measure(c);
    c.advance(7_000);
    expect([hosts(c), explanation(c)]).toEqual([["host-0"], expect.stringContaining("newerVolumeCopy")]);
  });

  it.each(["host-1", "host-0"])("waits on a marked old copy for the new one's agent or for consent, and runs on %s", (host) => {
    const c = running(mounting("/shop/db", volume));
    const [backup, { id, persistenceId }] = [new Map(c.store), volumes(c)[0]!];
    run(c, move);
    measure(c);
    expect(["agent-0", "agent-1"].map((agentId) => unmarkedOldCopies(c.marathon.state, agentId, c.nowMs))).toEqual([
      [{ id: persistenceId }],
      [],
    ]);
    c.away.add("agent-1");
    crash(c);
    c.outcome = () => ["TASK_FAILED"]; // The agent refuses the launch.
    rebuild(c, backup, "outdated");
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(20_000);
    expect([hosts(c), explanation(c)]).toEqual([[], expect.stringContaining("is an old copy")]);
    if (host === "host-0") run(c, { kind: "restore", target: id, from: id });
    else {
      c.away.clear();
      c.advance(2_000);
      measure(c);
      c.advance(12_000);
    }
    expect(hosts(c)).toEqual([host]);
  });

  it("does not reuse an old copy that returns later", () => {
    const c = running(mounting("/shop/db", volume));
    run(c, move);
    rebuild(c, new Map([...c.store].filter(([key]) => !key.startsWith("retained"))));
    expect(summary(c)).toEqual(["host-0 replaced", "host-1 in-use"]);
  });
});

it.each(["unreachable", "missing"])("suspends RELAUNCH_AFTER_TIMEOUT during the restore of %s data", (loss) => {
  for (const succeeds of [true, false]) {
    const residency = { taskLostBehavior: "RELAUNCH_AFTER_TIMEOUT", relaunchEscalationTimeoutSeconds: 30 };
    const c = running(resident("/shop/db", 1, { residency }));
    run(c, { kind: "backup", target: "/shop/db" });
    if (loss === "unreachable") loseFirstAgent(c, "TASK_UNREACHABLE");
    else {
      measure(c, () => ({ isMissing: true }));
      c.update(c.running()[0]!.info.task_id.value, "TASK_FAILED");
    }
    start(c, { kind: "restore", target: "/shop/db" });
    const filled = JSON.stringify(transfer(c));
    c.advance(340_000);
    expect(hosts(c)).toEqual([]);
    report(c, { state: succeeds ? "done" : "failed" });
    c.advance(40_000);
    expect(filled.includes(places(c, "/shop/db")[0]!.split(" ")[1]!)).toBe(succeeds);
  }
});

it.each(["host-1", "host-0"])("starts no further job runs while a move waits for one, and then runs them on %s", (host) => {
  const c = running(mounting("/shop/db", named("a")));
  c.http("POST", "/v1/jobs", { id: "shop.report", run: { cmd: "x", cpus: 0.1, mem: 32, disk: 0, volumes: [named("a")] } });
  c.http("POST", "/v1/jobs/shop.report/runs");
  c.advance(7_000);
  const id = start(c, move);
  report(c);
  c.http("POST", "/v1/jobs/shop.report/runs");
  c.advance(7_000);
  expect(c.running()).toHaveLength(2);
  if (host === "host-0") c.http("DELETE", `${route}/${id}`);
  c.update(c.running()[1]!.info.task_id.value, "TASK_FINISHED");
  finishAll(c);
  c.advance(7_000);
  expect(c.running().map(({ agent }) => agent.hostname)).toEqual([host, host]);
});

it("checks the agent of a dry run against the master's current list", () => {
  const c = running();
  const statuses = ["nowhere", "host-1"].map((to) => c.http("POST", `${route}?dryRun=true`, { ...move, to }).status);
  expect([statuses, c.http("GET", route).json.operations]).toEqual([[404, 200], []]);
});

it("explains the retries of an operation until it makes progress", () => {
  const c = running();
  start(c, move);
  report(c, { state: "failed", isRetryable: true, message: "connection lost" });
  c.advance(1_000);
  report(c, { state: "running", doneBytes: 0 });
  expect(c.http("GET", "/v2/apps/shop/db/explain").text).toContain("connection lost");
  report(c, { state: "running" });
  expect(c.http("GET", "/v2/apps/shop/db/explain").text).not.toContain("connection lost");
});

it.each(["before", "during", "after"])("reuses a volume that was dropped %s a move", (when) => {
  const both = mounting("/shop/db", own("data"), own("log"));
  const c = running(both);
  const define = (app: object): void => {
    expect(c.http("PUT", "/v2/apps/shop/db", app).status).toBe(200);
    c.advance(20_000);
  };
  if (when === "before") define(mounting("/shop/db", own("data")));
  start(c, move);
  const copied = JSON.stringify(transfer(c));
  if (when === "during") define(mounting("/shop/db", own("data")));
  finishAll(c);
  if (when === "after") define(mounting("/shop/db", own("data")));
  define(both);
  expect(summary(c)).toEqual(["host-0 moved", "host-0 moved", "host-1 in-use", "host-1 in-use"]);
  for (const { id } of volumes(c)) expect(copied).toContain(id);
});

it("keeps an instance's other volume when one is imported", () => {
  const c = running(mounting("/shop/db", own("data"), own("log")));
  expect(c.http("POST", route, { kind: "import", target: "/shop/db" }).json.message).toContain("has 2 volumes");
  const [data, log] = volumes(c);
  start(c, { kind: "import", target: data?.id });
  expect(transfer(c)).toMatchObject({ kind: "import", maxBytes: 100 * 2 ** 20 });
  report(c);
  report(c);
  expect(transfer(c)).toMatchObject({ isFinal: true, volumes: [{ from: { persistenceId: log?.persistenceId } }] });
});

it("sends a backup's commands, excuses health checks during it, and lets a move wait for it", () => {
  const healthChecks = [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 1 }];
  const c = running({ ...mounting("/shop/db", own("data", { backup: { before: "dump", maxPauseSeconds: 5 } })), healthChecks });
  start(c, { kind: "backup", target: "/shop/db" });
  const taskId = c.running()[0]?.info.task_id.value;
  expect(transfer(c)).toMatchObject({ hooks: [{ before: "dump", taskId }], maxPauseMs: 5_000 });
  c.probe = () => ({ kind: "failed", message: "timeout" });
  expect(show(c, start(c, move))).toMatchObject({ step: "waiting", message: "Waiting for an earlier backup of /shop/db" });
  expect(c.running()[0]?.info.task_id.value).toBe(taskId);
  expect(c.http("POST", route, move).json.message).toContain("is in progress");
});

it.each([
  [{ target: "/nothing" }, 404, "is neither a volume"],
  [{ to: "nowhere" }, 404, "No registered agent"],
  [{ to: "host-0" }, 409, "already on host-0"],
  [{ to: "host-2" }, 409, "constraint hostname UNLIKE host-2 is not met"],
  [{ target: "/shop/files" }, 409, "also writes to /srv/files"],
  [{ from: "/x" }, 422, "only to a restore"],
  [{ kind: "copy" }, 422, "/kind"],
  [{ kind: "restore", at: "yesterday" }, 422, "not a valid time"],
  [{ kind: "restore" }, 404, "There is no backup"],
])("rejects %j", (change, status, text) => {
  const files = mounting("/shop/files", own("data"), { containerPath: "files", hostPath: "/srv/files", mode: "RW" });
  const c = running(resident("/shop/db", 1, { constraints: [["hostname", "UNLIKE", "host-2"]] }), files);
  expect(c.http("POST", route, { ...move, ...change })).toMatchObject({ status, text: expect.stringContaining(text) });
});

it("lets only a team itself read or change its data", () => {
  const { c, ann, otto, setAcls } = teams();
  otto("POST", "/v2/apps", resident("/ops/db"));
  ann("POST", "/v2/apps", resident("/eng/db"));
  c.advance(12_000);
  const { id, volumeIds } = run(c, { kind: "move", target: "/eng/db" });
  const statuses = (): number[] => [
    otto("GET", `${route}/${id}`).status,
    otto("DELETE", `${route}/${id}`).status,
    otto("POST", route, { kind: "export", target: volumeIds[0] }).status,
    otto("POST", route, { kind: "restore", target: "/ops/db", from: volumeIds[0] }).status,
  ];
  expect([otto("GET", route).json.operations, statuses()]).toEqual([[], [404, 404, 404, 409]]);
  setAcls({ view_apps: [{ principals: { type: "ANY" }, apps: { type: "ANY" } }] });
  expect(statuses()).toEqual([200, 403, 403, 409]);
});

it("keeps a limited number of finished operations", () => {
  const c = running();
  for (let i = 0; i < 255; i++) {
    c.http("POST", route, { kind: "export", target: "/shop/db" });
    report(c);
  }
  expect([...c.store.keys()].filter((key) => key.startsWith("volume-operations/"))).toHaveLength(250);
});

describe("the move of a volume that an app with a lifecycle mounts", () => {
  function withTask(lifecycle: string, state: "TASK_RUNNING" | "TASK_FINISHED"): FakeCluster {
    const c = running(mounting("/shop/db", named("data")));
    c.outcome = ({ command }) => (command?.value === "work" ? ["TASK_RUNNING", state] : ["TASK_RUNNING"]);
    c.http("POST", "/v2/apps", { ...mounting("/shop/task", named("data")), cmd: "work", lifecycle });
    c.advance(7_000);
    return c;
  }

  it.each(["once", "untilDone"])("does not wait for a complete one to run again (%s)", (lifecycle) => {
    const c = withTask(lifecycle, "TASK_FINISHED");
    run(c, { ...move, target: "/shop/data" });
    expect([hosts(c), hosts(c, "/shop/task")]).toEqual([["host-1"], []]);
  });

  it("does not interrupt a migration", () => {
    const c = withTask("once", "TASK_RUNNING");
    const id = start(c, { ...move, target: "/shop/data" });
    finishAll(c);
    expect([show(c, id).message, hosts(c, "/shop/task")]).toEqual(["Waiting for the migration /shop/task to finish", ["host-0"]]);
    c.http("DELETE", "/v2/apps/shop/task/tasks");
    finishAll(c);
    expect(show(c, id).step).toBe("done");
  });
});
