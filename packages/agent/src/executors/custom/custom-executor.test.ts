import { hexText, must } from "@mesolite/base";
import type { ExecutorInfo, TaskInfo, TaskState } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { agentPid, commandTask, framework, scalar, World } from "../../../test/world.ts";
import { executorCallProblem } from "../../index.ts";

const ids = { frameworkId: "f-1", executorId: "e" };
const driverPid = "executor(1)@10.0.0.2:40000";

const info: ExecutorInfo = {
  executor_id: { value: "e" },
  command: { value: "./run-executor" },
  resources: [scalar("cpus", 0.25), scalar("mem", 32)],
};

function hosted(id: string, fields: Partial<TaskInfo> = {}): TaskInfo {
  return { ...commandTask(id, fields), command: undefined, executor: info };
}

/** Creates an agent with one executor that has subscribed over HTTP and has the task "a". */
function withExecutor(): World {
  const world = new World().up();
  world.run(hosted("a"));
  world.containerStarted("e");
  subscribe(world, "s-1");
  return world;
}

function subscribe(world: World, streamId: string, tasks: readonly string[] = []) {
  const connection = { kind: "stream", streamId } as const;
  return world.feed({
    kind: "executorSubscribed",
    ...ids,
    connection,
    unacknowledgedTasks: tasks,
    unacknowledgedUpdates: [],
  });
}

function status(taskId: string, state: TaskState, n = 1) {
  return { task_id: { value: taskId }, state, uuid: new Uint8Array(16).fill(n) };
}

function update(world: World, taskId: string, state: TaskState, n = 1) {
  return world.feed({ kind: "executorUpdated", ...ids, status: status(taskId, state, n) });
}

/** Returns the types of the events that were sent to the executor. */
function sentEventTypes(world: World): readonly string[] {
  return world.of("sendToExecutor").map(({ event }) => event.type ?? "");
}

describe("a custom executor", () => {
  it("starts with its first task in a container sized for both, and receives the task when it subscribes", () => {
    const world = new World().up();
    world.run(hosted("a"));
    const { spec } = world.box("e");
    expect(spec).toMatchObject({ executorId: "e", command: { kind: "shell", value: "./run-executor" }, cpus: 0.75, memMiB: 96 });
    expect(spec.environment).toMatchObject({ MESOS_EXECUTOR_ID: "e", MESOS_SLAVE_PID: agentPid });
    world.containerStarted("e");
    expect(world.updates("a")).toEqual([]);
    subscribe(world, "s-1");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "LAUNCH"]);
  });

  it("receives later tasks immediately, and its container is resized to match", () => {
    const world = withExecutor();
    world.run(hosted("b"));
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "LAUNCH", "LAUNCH"]);
    expect(world.of("launchContainer")).toHaveLength(1);
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ cpus: 1.25, memMiB: 160 });
    update(world, "a", "TASK_FINISHED");
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ cpus: 0.75, memMiB: 96 });
  });

  it("has the combined network bandwidth of its tasks", () => {
    const world = withExecutor();
    for (const id of ["b", "c"]) world.run(hosted(id, { resources: [scalar("network_bandwidth", 10)] }));
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ networkMbits: 20 });
    update(world, "b", "TASK_FINISHED");
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ networkMbits: 10 });
    update(world, "c", "TASK_FINISHED");
    expect(world.of("resizeContainer").at(-1)?.networkMbits).toBeUndefined();
  });

  it("gets an acknowledgement once its update is stored, while the agent retries the update until the framework acknowledges it", () => {
    const world = withExecutor();
    const effects = update(world, "a", "TASK_RUNNING");
    expect(effects[0]?.kind).toBe("persist");
    expect(sentEventTypes(world).at(-1)).toBe("ACKNOWLEDGED");
    expect(world.last("a")).toMatchObject({
      state: "TASK_RUNNING",
      source: "SOURCE_EXECUTOR",
      executor_id: { value: "e" },
      container_status: { container_id: { value: world.box("e").spec.containerId } },
    });
    world.advance(11_000);
    expect(world.updates("a")).toHaveLength(2);
    expect(world.states("a")).toEqual(["TASK_RUNNING"]);
  });

  it("may repeat an update, which is forwarded only once", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING");
    world.ackAll("a");
    update(world, "a", "TASK_RUNNING");
    expect(world.states("a")).toEqual(["TASK_RUNNING"]);
    expect(sentEventTypes(world).filter((type) => type === "ACKNOWLEDGED")).toHaveLength(2);
  });

  it("may send a UUID that Mesos rejects: the master receives a valid one, and the executor's own is acknowledged", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING", 0xff);
    const { uuid, status: sent } = must(world.sent("StatusUpdateMessage").at(-1), "an update").update;
    expect(hexText(must(uuid, "uuid"))).toBe("ffffffffffff4fffbfffffffffffffff");
    expect(sent.uuid).toEqual(uuid);
    expect(world.of("sendToExecutor").at(-1)?.event.acknowledged?.uuid).toEqual(new Uint8Array(16).fill(0xff));
    world.ackAll("a");
    update(world, "a", "TASK_RUNNING", 0xff);
    expect(world.updates("a")).toHaveLength(1);
  });

  it("has invalid UUIDs in checkpoints of earlier releases replaced during recovery", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING", 0x11);
    // Earlier releases stored the executor's bytes unchanged, in otherwise identical records.
    for (const [key, value] of world.store) {
      const stored = Buffer.from(value).toString("latin1").replaceAll("\x11".repeat(16), "\xff".repeat(16));
      world.store.set(key, Buffer.from(stored, "latin1"));
    }
    world.store.delete("format");
    world.crash().up().crash().up();
    const [task] = must(world.sent("ReregisterSlaveMessage").at(-1)?.tasks, "tasks");
    const { uuid, status: sent } = must(world.sent("StatusUpdateMessage").at(-1), "an update").update;
    const all = [uuid, sent.uuid, task?.status_update_uuid, task?.statuses?.at(-1)?.uuid];
    expect(all.map((one) => one && hexText(one))).toEqual(Array(4).fill("ffffffffffff4fffbfffffffffffffff"));
    world.ackAll("a");
    expect(world.agent.state.streams.size).toBe(0);
  });

  it("cannot update tasks that it does not own or that are terminal", () => {
    const world = withExecutor();
    world.run(commandTask("other"));
    update(world, "other", "TASK_FAILED");
    update(world, "nobody", "TASK_FAILED");
    update(world, "a", "TASK_FINISHED", 1);
    update(world, "a", "TASK_RUNNING", 2);
    expect(world.updates("other")).toEqual([]);
    expect(world.updates("nobody")).toEqual([]);
    expect(world.states("a")).toEqual(["TASK_FINISHED"]);
    expect(world.agent.state.counters.invalidStatusUpdates).toBe(3);
  });

  it("cannot flood the agent with unacknowledged updates", () => {
    const world = withExecutor();
    for (let n = 0; n < 2_000; n++) {
      const uuid = new Uint8Array(16);
      new DataView(uuid.buffer).setUint32(0, n);
      const state = n % 2 === 0 ? "TASK_RUNNING" : "TASK_STARTING";
      world.feed({ kind: "executorUpdated", ...ids, status: { ...status("a", state), uuid } });
    }
    expect(world.agent.state.streams.get("f-1/a")?.pending.length).toBeLessThanOrEqual(501);
    update(world, "a", "TASK_FINISHED", 255);
    expect(world.agent.state.streams.get("f-1/a")?.pending.at(-1)?.update.status.state).toBe("TASK_FINISHED");
  });

  it("decides the terminal state of its killed tasks", () => {
    const world = withExecutor();
    world.kill("a");
    expect(sentEventTypes(world).at(-1)).toBe("KILL");
    expect(world.of("killContainer")).toEqual([]);
    update(world, "a", "TASK_KILLED");
    expect(world.states("a")).toEqual(["TASK_KILLED"]);
  });

  it("never receives a task that was killed before it subscribed, and is shut down if it has no other", () => {
    const world = new World().up();
    world.run(hosted("a"));
    world.kill("a");
    expect(world.last("a")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_TASK_KILLED_DURING_LAUNCH" });
    world.containerStarted("e");
    subscribe(world, "s-1");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "SHUTDOWN"]);
  });

  it("releases the resources of a task that was killed before delivery", () => {
    const world = new World().up();
    for (const id of ["a", "b", "c"]) world.run(hosted(id));
    world.kill("a");
    world.containerStarted("e"); // The container was sized for one task.
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ cpus: 1.25, memMiB: 160 });
    world.kill("b");
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ cpus: 0.75, memMiB: 96 });
  });

  it("fails its tasks when it exits, is reported to the master, and is kept as completed with its tasks", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING");
    world.containerExited("e", { kind: "exited", code: 3 });
    world.ackAll("a");
    expect(world.last("a")).toMatchObject({ state: "TASK_FAILED", reason: "REASON_EXECUTOR_TERMINATED" });
    expect(world.last("a").message).toBe("Executor e exited with status 3 before its task finished");
    expect(world.sent("ExitedExecutorMessage")).toMatchObject([{ executor_id: { value: "e" }, status: 768 }]);
    world.crash().up();
    const [kept] = world.agent.state.completedFrameworks.get("f-1")?.completedExecutors ?? [];
    expect(kept).toMatchObject({ executorId: "e", completedTasks: [{ state: "TASK_FAILED" }] });
    expect([...world.store.keys()].filter((key) => /^(hosts|tasks|updates)/.test(key))).toEqual([]);
  });

  it("is killed when it does not subscribe in time", () => {
    const world = new World().up();
    world.run(hosted("a"));
    world.containerStarted("e");
    world.advance(59_999);
    expect(world.of("killContainer")).toEqual([]);
    world.advance(2);
    expect(world.of("killContainer").map(({ signal }) => signal)).toContain("SIGKILL");
    world.containerExited("e", { kind: "signaled", signal: 9 });
    expect(world.last("a")).toMatchObject({ state: "TASK_FAILED", reason: "REASON_EXECUTOR_REGISTRATION_TIMEOUT" });
  });

  it("is asked to shut down, and is killed after the grace period", () => {
    const world = withExecutor();
    const body = { framework_id: { value: "f-1" }, executor_id: { value: "e" } };
    world.master({ name: "mesos.internal.ShutdownExecutorMessage", body });
    expect(sentEventTypes(world).at(-1)).toBe("SHUTDOWN");
    world.run(hosted("late"));
    expect(world.last("late")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_EXECUTOR_TERMINATED" });
    world.advance(5_001);
    expect(world.of("killContainer").map(({ signal }) => signal)).toEqual(["SIGKILL"]);
  });

  it("may set its own grace period, which is exported to it and honored even during agent shutdown", () => {
    const world = new World().up();
    world.run({ ...hosted("a"), executor: { ...info, shutdown_grace_period: { nanoseconds: 90e9 } } });
    expect(world.box("e").spec.environment).toMatchObject({ MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: "90secs" });
    world.containerStarted("e");
    subscribe(world, "s-1");
    world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
    world.advance(89_999);
    expect(world.of("killContainer")).toEqual([]);
    expect(world.of("exit")).toEqual([]);
    world.advance(2);
    expect(world.of("killContainer").map(({ signal }) => signal)).toEqual(["SIGKILL"]);
  });

  it("is not restarted for a task addressed to an executor that has just exited", () => {
    const world = new World().up();
    const body = { framework, task: hosted("a"), launch_executor: false };
    world.master({ name: "mesos.internal.RunTaskMessage", body });
    expect(world.last("a")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_EXECUTOR_TERMINATED" });
    expect(world.of("launchContainer")).toEqual([]);
    expect(world.sent("ExitedExecutorMessage")).toEqual([]);
  });

  it("is not reported as exited when a stale launch is rejected after a newer launch started it", () => {
    const world = withExecutor();
    const resource_version_uuids = [{ uuid: { value: new Uint8Array(16) } }];
    const late = (id: string) => ({ framework, task: hosted(id), launch_executor: true, resource_version_uuids });
    world.master({ name: "mesos.internal.RunTaskMessage", body: late("b") });
    expect(world.last("b")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_INVALID_OFFERS" });
    expect(world.sent("ExitedExecutorMessage")).toEqual([]);
    world.containerExited("e", { kind: "exited", code: 0 });
    expect(world.sent("ExitedExecutorMessage")).toHaveLength(1);
    world.master({ name: "mesos.internal.RunTaskMessage", body: late("c") });
    expect(world.sent("ExitedExecutorMessage")).toHaveLength(2);
  });

  it("exchanges framework messages with its scheduler", () => {
    const world = withExecutor();
    const data = Uint8Array.of(1, 2, 3);
    const to = { agent_id: { value: "m-S0" }, framework_id: { value: "f-1" }, executor_id: { value: "e" } };
    world.master({ name: "mesos.internal.FrameworkToExecutorMessage", body: { ...to, data } });
    expect(world.of("sendToExecutor").at(-1)?.event).toMatchObject({ type: "MESSAGE", message: { data } });
    world.feed({ kind: "executorSpoke", ...ids, data });
    expect(world.sent("ExecutorToFrameworkMessage")).toEqual([{ ...to, data }]);
  });

  it("accepts direct messages only from its own scheduler driver", () => {
    const world = withExecutor();
    const pid = "scheduler-1@10.0.0.9:4000";
    world.master({
      name: "mesos.internal.UpdateFrameworkMessage",
      body: { framework_id: { value: "f-1" }, pid, framework_info: framework },
    });
    const to = { agent_id: { value: "m-S0" }, framework_id: { value: "f-1" }, executor_id: { value: "e" } };
    const deliveredFrom = (from: string): unknown => {
      const before = world.of("sendToExecutor").length;
      const body = { ...to, data: Uint8Array.of(1) };
      world.feed({ kind: "messageReceived", from, message: { name: "mesos.internal.FrameworkToExecutorMessage", body } });
      return world.of("sendToExecutor").length - before;
    };
    expect([deliveredFrom(pid), deliveredFrom("scheduler-2@10.0.0.9:4000")]).toEqual([1, 0]);
  });

  it("receives a task group in a single event", () => {
    const world = new World().up();
    const tasks = ["a", "b"].map((id) => hosted(id));
    world.master({ name: "mesos.internal.RunTaskGroupMessage", body: { framework, executor: info, task_group: { tasks } } });
    world.containerStarted("e");
    subscribe(world, "s-1");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "LAUNCH_GROUP"]);
  });
});

describe("a restarted agent", () => {
  it("recovers its executors and reconciles their tasks", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING");
    world.run(hosted("lost"));
    world.crash().up();
    world.run(hosted("waits"));
    expect(sentEventTypes(world)).toEqual([]);
    expect(world.sent("ReregisterSlaveMessage").at(-1)).toMatchObject({
      executor_infos: [{ executor_id: { value: "e" }, framework_id: { value: "f-1" } }],
      tasks: [{ executor_id: { value: "e" } }, { executor_id: { value: "e" } }],
    });
    subscribe(world, "s-2");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "LAUNCH"]);
    expect(world.last("lost")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_AGENT_RESTARTED" });
  });

  it("delivers queued tasks only after recovery, because it rejects updates until then", () => {
    const world = new World().up();
    world.run(hosted("a"));
    world.containerStarted("e");
    world.crash().start();
    subscribe(world, "s-1");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED"]);
    world.recover();
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "LAUNCH"]);
  });

  it("relaunches an unstarted executor with the resources that it needs now", () => {
    const world = new World().up();
    for (const id of ["a", "b"]) world.run(hosted(id));
    world.kill("a");
    world.run(hosted("c"));
    world.crash().up();
    expect(world.of("launchContainer")).toMatchObject([{ attempt: 2, spec: { cpus: 1.25, memMiB: 160 } }]);
  });

  it("does not start an executor that was shut down before it started", () => {
    const world = new World().up();
    world.run(hosted("a"));
    const body = { framework_id: { value: "f-1" }, executor_id: { value: "e" } };
    world.master({ name: "mesos.internal.ShutdownExecutorMessage", body });
    world.boxes.clear();
    world.crash().up();
    expect(world.of("launchContainer")).toEqual([]);
    expect(world.last("a")).toMatchObject({ state: "TASK_FAILED", reason: "REASON_EXECUTOR_TERMINATED" });
  });

  it("resizes executor containers, because the last resize may not have been applied", () => {
    const world = withExecutor();
    world.run(hosted("b"));
    update(world, "a", "TASK_FINISHED");
    world.crash().up();
    expect(world.of("resizeContainer")).toMatchObject([{ cpus: 0.75, memMiB: 96 }]);
    subscribe(world, "s-2"); // The executor never received "b".
    expect(world.of("resizeContainer").at(-1)).toMatchObject({ cpus: 0.25, memMiB: 32 });
  });

  it("kills an executor that does not reconnect", () => {
    const world = withExecutor();
    world.crash().up();
    world.advance(4_001);
    world.containerExited("e", { kind: "signaled", signal: 9 });
    expect(world.last("a")).toMatchObject({ state: "TASK_FAILED", reason: "REASON_EXECUTOR_REREGISTRATION_TIMEOUT" });
  });

  it("repeats a kill that was requested while the executor was disconnected", () => {
    const world = withExecutor();
    update(world, "a", "TASK_RUNNING");
    world.feed({ kind: "executorDisconnected", streamId: "s-1" });
    world.kill("a");
    expect(sentEventTypes(world)).not.toContain("KILL");
    world.crash().up();
    subscribe(world, "s-2");
    expect(sentEventTypes(world)).toEqual(["SUBSCRIBED", "KILL"]);
  });
});

describe("a v0 executor driver", () => {
  const register = { framework_id: { value: "f-1" }, executor_id: { value: "e" } };

  function sent(world: World): readonly string[] {
    return world
      .of("send")
      .filter(({ to }) => to === driverPid)
      .map(({ message }) => message.name.replace("mesos.internal.", ""));
  }

  function registered(): World {
    const world = new World().up();
    world.run(hosted("a"));
    world.containerStarted("e");
    world.master({ name: "mesos.internal.RegisterExecutorMessage", body: register }, driverPid);
    return world;
  }

  it("communicates through libprocess messages", () => {
    const world = registered();
    const body = {
      update: {
        ...register,
        agent_id: { value: "m-S0" },
        timestamp: 1,
        uuid: new Uint8Array(16),
        status: status("a", "TASK_RUNNING"),
      },
      pid: driverPid,
    };
    world.master({ name: "mesos.internal.StatusUpdateMessage", body }, driverPid);
    world.kill("a");
    expect(sent(world)).toEqual([
      "ExecutorRegisteredMessage",
      "RunTaskMessage",
      "StatusUpdateAcknowledgementMessage",
      "KillTaskMessage",
    ]);
    expect(world.states("a")).toEqual(["TASK_RUNNING"]);
  });

  it("is shut down when it sends TASK_STAGING, which is not forwarded", () => {
    const world = registered();
    const staging = { ...register, timestamp: 1, uuid: new Uint8Array(16), status: status("a", "TASK_STAGING") };
    world.master({ name: "mesos.internal.StatusUpdateMessage", body: { update: staging, pid: driverPid } }, driverPid);
    expect(sent(world)).toEqual(["ExecutorRegisteredMessage", "RunTaskMessage", "ShutdownExecutorMessage"]);
    world.containerExited("e", { kind: "exited", code: 0 });
    expect(world.states("a")).toEqual(["TASK_FAILED"]);
  });

  it("is shut down and gets no further task when it reregisters with a TASK_STAGING update", () => {
    const world = registered();
    world.crash().up();
    world.run(hosted("b"));
    const updates = [{ ...register, timestamp: 1, uuid: new Uint8Array(16), status: status("a", "TASK_STAGING") }];
    const body = { ...register, tasks: [hosted("a")], updates };
    world.master({ name: "mesos.internal.ReregisterExecutorMessage", body }, driverPid);
    expect(sent(world)).toEqual(["ReconnectExecutorMessage", "ExecutorReregisteredMessage", "ShutdownExecutorMessage"]);
  });

  it("is asked to reconnect when its connection breaks, because it never does so by itself", () => {
    const world = registered();
    world.feed({ kind: "linkBroken", pid: driverPid });
    expect(sent(world).at(-1)).toBe("ReconnectExecutorMessage");
    world.feed({ kind: "linkBroken", pid: driverPid }); // The process is gone. Its container exit will be reported next.
    expect(sent(world).filter((name) => name === "ReconnectExecutorMessage")).toHaveLength(1);
  });

  it("cannot send updates on behalf of another executor", () => {
    const world = registered();
    const body = {
      update: {
        ...register,
        agent_id: { value: "m-S0" },
        timestamp: 1,
        uuid: new Uint8Array(16),
        status: status("a", "TASK_FAILED"),
      },
    };
    world.master({ name: "mesos.internal.StatusUpdateMessage", body }, "executor(1)@10.0.0.9:1");
    expect(world.updates("a")).toEqual([]);
  });

  it("is not asked to reconnect if it has already registered during recovery", () => {
    const world = new World().up();
    world.run(hosted("a"));
    world.containerStarted("e");
    world.crash().start();
    world.master({ name: "mesos.internal.RegisterExecutorMessage", body: register }, driverPid);
    world.recover();
    expect(sent(world)).toEqual(["ExecutorRegisteredMessage", "RunTaskMessage"]);
  });

  it("is asked to reconnect by a restarted agent", () => {
    const world = registered();
    world.crash().up();
    expect(sent(world)).toEqual(["ReconnectExecutorMessage"]);
    const tasks = [hosted("a")];
    world.master({ name: "mesos.internal.ReregisterExecutorMessage", body: { ...register, tasks, updates: [] } }, driverPid);
    expect(sent(world)).toEqual(["ReconnectExecutorMessage", "ExecutorReregisteredMessage"]);
    expect(world.updates("a")).toEqual([]);
  });
});

describe("an executor call", () => {
  const call = { executor_id: { value: "e" }, framework_id: { value: "f-1" } };

  it.each([
    [{ ...call, type: "SUBSCRIBE" }, undefined],
    [{ ...call, type: "SUBSCRIBE", framework_id: { value: "no" } }, 400],
    [{ ...call, type: "SUBSCRIBE", executor_id: { value: "no" } }, 400],
    [{ ...call, type: "UPDATE" }, 400],
    [{ ...call, type: "UPDATE", update: { status: { task_id: { value: "a" }, state: "TASK_RUNNING" } } }, 400],
    [{ ...call, type: "UPDATE", update: { status: status("a", "TASK_RUNNING") } }, undefined],
    [{ ...call, type: "UPDATE", update: { status: status("a", "TASK_STAGING") } }, 400],
    [{ ...call, type: "MESSAGE" }, 400],
    [{ ...call, type: "UNKNOWN" }, 501],
  ] as const)("%j returns %s", (body, expected) => {
    expect(executorCallProblem(withExecutor().agent.state, body)?.status).toBe(expected);
  });

  it("requires a prior subscription", () => {
    const world = new World().up();
    world.run(hosted("a"));
    const update = { ...call, type: "UPDATE", update: { status: status("a", "TASK_RUNNING") } } as const;
    expect(executorCallProblem(world.agent.state, update)?.status).toBe(403);
  });

  it("requires the token of the executor's own container", () => {
    const world = withExecutor();
    const { containerId } = world.box("e").spec;
    const validate = (caller: Partial<typeof ids & { containerId: string }>) =>
      executorCallProblem(world.agent.state, { ...call, type: "SUBSCRIBE" }, { ...ids, containerId, ...caller });
    expect(validate({})).toBeUndefined();
    for (const other of [{ frameworkId: "f-2" }, { executorId: "d" }, { containerId: "of-before" }])
      expect(validate(other)).toEqual({ status: 403, message: "The token was not issued to executor e of framework f-1" });
  });
});
