import { once } from "node:events";
import { expect, test } from "vitest";
import type { TransferContext } from "../transfer-context.ts";
import { whilePaused } from "./writers.ts";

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

test("nothing is read if one writer cannot be paused", async () => {
  const { log, context } = setUp("b");
  await expect(whilePaused(context, { volumes: [], hooks: [] }, async () => log.push("read"))).rejects.toThrow("no freezer");
  expect(log).toEqual(["pause a", "resume a", "resume b", "launches"]);
});
