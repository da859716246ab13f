import { once } from "node:events";
import type { ContainerSpec } from "@mesolite/base";
import type { Containerizer } from "@mesolite/containers";
import { expect, test } from "vitest";
import type { TransferContext } from "../transfer-context.ts";
import { VolumeGuard } from "../volume-guard.ts";
import { whilePaused, withHooks } from "./writers.ts";

function setUp(unpausable = "") {
  const log: string[] = [];
  const context = {
    signal: new AbortController().signal,
    users: () => ["b", "reader", "a"].map((id) => ({ spec: { containerId: id }, isStarted: true, isWriter: id !== "reader" })),
    delayLaunches: () => () => log.push("launches"),
    containerizer: {
      async setPaused(id: string, isPaused: boolean) {
        if (isPaused && id === unpausable) throw new Error("no freezer");
        log.push(`${isPaused ? "pause" : "resume"} ${id}`);
      },
    },
  } as unknown as TransferContext;
  return { log, context };
}

test("at the limit of the pause, the writers resume only after the reading has stopped", async () => {
  const { log, context } = setUp();
  const work = async (signal: AbortSignal): Promise<void> => {
    await once(signal, "abort");
    log.push("stopped");
    throw new Error("interrupted");
  };
  await expect(whilePaused(context, { volumes: [], hooks: [], maxPauseMs: 5 }, work)).rejects.toThrow("maxPauseSeconds");
  expect(log).toEqual(["pause a", "pause b", "stopped", "resume a", "resume b", "launches"]);
});

test("a result does not count if the agent hung beyond the limit, because the watchdog may have ended the pause", async () => {
  const hang = async () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
  await expect(whilePaused(setUp().context, { volumes: [], hooks: [], maxPauseMs: 50 }, hang)).rejects.toThrow("within a pause");
});

test("nothing is read if one writer cannot be paused", async () => {
  const { log, context } = setUp("b");
  await expect(whilePaused(context, { volumes: [], hooks: [] }, async () => log.push("read"))).rejects.toThrow("no freezer");
  expect(log).toEqual(["pause a", "resume a", "resume b", "launches"]);
});

test("the containers that mount the volume for writing are paused, and no others", async () => {
  const { log, context } = setUp();
  const [data, other] = ["data", "other"].map((name) => ({ role: "shop", persistenceId: name, path: `/missing/${name}` }));
  const guard = new VolumeGuard("/missing", () => [data, other]);
  const containerizer = guard.watch({ onExit: () => {}, launch: async () => ({ kind: "started" }) } as unknown as Containerizer);
  const mounts = {
    writer: [{ hostPath: data.path, readOnly: false }],
    reader: [
      { hostPath: data.path, readOnly: true },
      { hostPath: other.path, readOnly: false },
    ],
    both: [
      { hostPath: data.path, readOnly: true },
      { hostPath: `${data.path}/uploads`, readOnly: false },
    ],
  };
  for (const [containerId, volumes] of Object.entries(mounts))
    await containerizer.launch({ containerId, volumes } as unknown as ContainerSpec, 1);
  await whilePaused({ ...context, users: (volumes) => guard.users(volumes) }, { volumes: [data], hooks: [] }, async () =>
    log.push("read"),
  );
  expect(log).toEqual(["pause both", "pause writer", "read", "resume both", "resume writer", "launches"]);
});

test.for([
  ["read", ["lock a", "lock b", "read", "unlock b", "unlock a"]],
  ["lock b", ["lock a", "lock b", "unlock b", "unlock a"]],
  ["unlock b", ["lock a", "lock b", "read", "unlock b", "unlock a"]],
] as const)("if the step '%s' fails, the backup fails, and every after command runs", async ([failing, expected]) => {
  const log: string[] = [];
  const hooks = ["a", "b"].map((id) => ({
    frameworkId: "f",
    taskId: id,
    before: `lock ${id}`,
    after: `unlock ${id}`,
    timeoutMs: 1,
  }));
  const context = {
    users: () => hooks.map(({ frameworkId, taskId }) => ({ spec: { frameworkId, taskId, command: { kind: "shell" } } })),
    containerizer: {
      async runProbe(_id: string, { command: { value } }: { command: { value: string } }) {
        log.push(value);
        return { kind: "command", exitCode: value === failing ? 1 : 0, message: `cannot ${value}` };
      },
    },
  } as unknown as TransferContext;
  const work = async (): Promise<void> => {
    log.push("read");
    if (failing === "read") throw new Error("cannot read");
  };
  await expect(withHooks(context, { volumes: [], hooks }, work)).rejects.toThrow(`cannot ${failing}`);
  expect(log).toEqual(expected);
});
