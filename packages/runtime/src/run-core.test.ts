import { type CommonEffect, type Core, InvariantError, type Put } from "@mesolite/base";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { silentLog } from "./log.ts";
import { nodeEnv } from "./node-env.ts";
import { type CoreRunner, runCore } from "./run-core.ts";

type Event =
  | { readonly kind: "save"; readonly n: number }
  | { readonly kind: "arm"; readonly inMs: number; readonly id: string }
  | { readonly kind: "rang"; readonly id: string }
  | { readonly kind: "break"; readonly deep?: unknown };
type Effect = CommonEffect<Event> | { readonly kind: "send"; readonly text: string };

class Echo implements Core<Event, Effect> {
  readonly times: number[] = [];
  step(event: Event, nowMs: number): readonly Effect[] {
    this.times.push(nowMs);
    switch (event.kind) {
      case "save":
        return [
          { kind: "send", text: `saved ${event.n}` },
          { kind: "persist", puts: [{ key: `k${event.n}`, value: new Uint8Array([event.n]) }] },
        ];
      case "arm":
        if (event.inMs < 0) return [{ kind: "clearTimer", id: event.id }];
        return [{ kind: "setTimer", id: event.id, atMs: nowMs + event.inMs, event: { kind: "rang", id: event.id } }];
      case "rang":
        return [{ kind: "send", text: `rang ${event.id}` }];
      case "break":
        throw new InvariantError("2 + 2 = 5");
    }
  }
}

interface Rig {
  readonly runner: CoreRunner<Event>;
  readonly done: string[];
  readonly fatal: Error[];
  readonly logged: string[];
  /** The arguments of the `onFull` calls. */
  readonly full: (string | undefined)[];
}

interface RigOptions {
  readonly commit?: (puts: readonly Put[]) => Promise<void>;
  readonly maxInboxSize?: number;
  readonly mayAct?: () => boolean;
  readonly isUrgent?: (event: Event) => boolean;
  readonly onStep?: () => void;
}

function rig(options: RigOptions = {}): Rig {
  const done: string[] = [];
  const fatal: Error[] = [];
  const logged: string[] = [];
  const full: (string | undefined)[] = [];
  const log = { ...silentLog, error: (message: string) => void logged.push(message) };
  const commit =
    options.commit ?? (async (puts: readonly Put[]) => void done.push(`commit ${puts.map((put) => put.key).join(" ")}`));
  const echo = new Echo();
  const runner = runCore<Event, Effect>({
    core: { step: (event, nowMs) => (options.onStep?.(), echo.step(event, nowMs)) },
    store: { commit },
    env: nodeEnv(),
    executors: { send: ({ text }) => void done.push(text) },
    log,
    onFatal: (error) => void fatal.push(error),
    onFull: (why) => void full.push(why),
    maxInboxSize: options.maxInboxSize,
    mayAct: options.mayAct,
    isUrgent: options.isUrgent,
  });
  return { runner, done, fatal, logged, full };
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

test("commits once per batch, then runs the effects in order", async () => {
  const { runner, done } = rig();
  for (const n of [1, 2, 3]) runner.dispatch({ kind: "save", n });
  expect(done).toEqual([]);
  await runner.idle();
  expect(done).toEqual(["commit k1 k2 k3", "saved 1", "saved 2", "saved 3"]);
  expect(runner.stats).toMatchObject({ events: 3, batches: 1, commits: 1, waiting: 0, shed: 0 });
});

test("timers fire on time, the last setting of an ID wins, and cleared timers do not fire", async () => {
  const { runner, done } = rig();
  runner.dispatch({ kind: "arm", id: "a", inMs: 5_000 });
  runner.dispatch({ kind: "arm", id: "b", inMs: 1_000 });
  runner.dispatch({ kind: "arm", id: "c", inMs: 1_500 });
  runner.dispatch({ kind: "arm", id: "a", inMs: 2_000 });
  runner.dispatch({ kind: "arm", id: "c", inMs: -1 });
  await runner.idle();
  for (const [ms, expected] of [
    [999, []],
    [2, ["rang b"]],
    [998, ["rang b"]],
    [2, ["rang b", "rang a"]],
    [9_999, ["rang b", "rang a"]],
  ] as const) {
    await vi.advanceTimersByTimeAsync(ms);
    await runner.idle();
    expect(done).toEqual(expected);
  }
  await runner.stop();
});

test("time follows the monotonic clock, whatever the wall clock does", async () => {
  const { runner } = rig();
  const before = runner.nowMs();
  vi.setSystemTime(0);
  await vi.advanceTimersByTimeAsync(10);
  expect(runner.nowMs() - before).toBeGreaterThanOrEqual(9);
  expect(runner.nowMs() - before).toBeLessThan(1_000);
});

test("pauses while the store is full, logs once a minute, and catches up afterwards", async () => {
  let isFull = true;
  const saved: string[] = [];
  const { runner, done, logged, fatal } = rig({
    commit: async (puts) => {
      if (isFull) throw Object.assign(new Error("no space left on device"), { fault: "full" });
      for (const put of puts) saved.push(put.key);
    },
  });
  runner.dispatch({ kind: "save", n: 1 });
  await new Promise((resolve) => setImmediate(resolve));
  await vi.advanceTimersByTimeAsync(150_000);
  expect(done).toEqual([]);
  expect(logged).toHaveLength(3);
  expect(logged[0]).toMatch(/no space to save state: no space left on device.*without data loss/);
  isFull = false;
  runner.dispatch({ kind: "save", n: 2 });
  await vi.advanceTimersByTimeAsync(1_000);
  await runner.idle();
  expect([saved, done, fatal]).toEqual([["k1", "k2"], ["saved 1", "saved 2"], []]);
});

test("calls onFull once if the store stays full, and again when the commit succeeds", async () => {
  let attemptsLeft = 1;
  const { runner, full } = rig({
    commit: async () => {
      if (attemptsLeft-- > 0) throw Object.assign(new Error("no space left on device"), { fault: "full" });
    },
  });
  const save = async (): Promise<void> => {
    runner.dispatch({ kind: "save", n: 1 });
    await new Promise((resolve) => setImmediate(resolve));
    await vi.advanceTimersByTimeAsync(10_000);
    await runner.idle();
  };
  await save();
  expect(full).toEqual([]);
  attemptsLeft = 5;
  await save();
  expect(full).toEqual(["no space left on device", undefined]);
});

test("stop abandons a commit to a full store without running its effects", async () => {
  const { runner, done } = rig({ commit: () => Promise.reject(Object.assign(new Error("full"), { fault: "full" })) });
  runner.dispatch({ kind: "save", n: 1 });
  await new Promise((resolve) => setImmediate(resolve));
  await runner.stop();
  expect(done).toEqual([]);
});

test("a store error or invariant violation stops the runner, drops the batch and rejects later events", async () => {
  const store = rig({ commit: () => Promise.reject(new Error("EIO")) });
  store.runner.dispatch({ kind: "save", n: 1 });
  await store.runner.idle();
  expect([store.done, store.logged, store.fatal.map((error) => error.message)]).toEqual([[], ["EIO"], ["EIO"]]);

  const core = rig();
  core.runner.dispatch({ kind: "save", n: 1 });
  core.runner.dispatch({ kind: "break" });
  await core.runner.idle();
  expect(core.done).toEqual([]);
  expect(core.fatal.map((error) => error.message)).toEqual(["internal error while processing the event break: 2 + 2 = 5"]);
  expect(core.logged[0]).toContain('{"kind":"break"}');
  expect(core.runner.dispatch({ kind: "save", n: 2 })).toBe(false);
});

test("stops the runner even if the failing event is nested too deeply to print", async () => {
  const { runner, fatal, logged } = rig();
  let deep: unknown[] = [];
  for (let level = 0; level < 10_000; level++) deep = [deep];
  runner.dispatch({ kind: "break", deep });
  await runner.idle();
  expect(fatal.map((error) => error.message)).toEqual(["internal error while processing the event break: 2 + 2 = 5"]);
  expect(logged).toEqual([
    expect.stringMatching(/^internal error while processing the event break: 2 \+ 2 = 5; event: <not shown: /),
  ]);
});

test("lost leadership stops the runner without an ERROR log and reports the reason to the caller", async () => {
  const fenced = Object.assign(new Error("another leads"), { fault: "fenced" });
  const overtaken = rig({ commit: () => Promise.reject(fenced), mayAct: () => true });
  const expired = rig({ commit: () => Promise.reject(new Error("connection lost")), mayAct: () => false });
  for (const { runner, done, fatal, logged } of [overtaken, expired]) {
    runner.dispatch({ kind: "save", n: 1 });
    await runner.idle();
    expect([done, logged, fatal.length]).toEqual([[], [], 1]);
    expect(runner.dispatch({ kind: "save", n: 2 })).toBe(false);
  }
});

test("an invariant violation is logged as an error even after leadership is lost", async () => {
  const { runner, logged } = rig({ mayAct: () => false });
  runner.dispatch({ kind: "break" });
  await runner.idle();
  expect(logged[0]).toContain("2 + 2 = 5");
});

test("a full inbox sheds ordinary events but never facts", async () => {
  const { runner, done } = rig({ maxInboxSize: 2 });
  const taken = [1, 2, 3].map((n) => runner.dispatch({ kind: "save", n }));
  runner.dispatchFact({ kind: "save", n: 4 });
  await runner.idle();
  expect(taken).toEqual([true, true, false]);
  expect(done.slice(1)).toEqual(["saved 1", "saved 2", "saved 4"]);
  expect(runner.stats.shed).toBe(1);
});

test("a lost lease drops the effects and stops the runner", async () => {
  const { runner, done } = rig({ mayAct: () => false });
  runner.dispatch({ kind: "save", n: 1 });
  await runner.idle();
  expect(done).toEqual(["commit k1"]);
  expect(runner.dispatch({ kind: "save", n: 2 })).toBe(false);
});

test("stop drains the inbox and accepts no new events", async () => {
  const { runner, done } = rig();
  runner.dispatch({ kind: "save", n: 1 });
  const stopped = runner.stop();
  expect(runner.dispatch({ kind: "save", n: 2 })).toBe(false);
  await stopped;
  expect(done).toEqual(["commit k1", "saved 1"]);
});

test("processes a long inbox in batches and yields between them", async () => {
  vi.useRealTimers();
  const { runner, done } = rig();
  let turns = 0;
  const turn = (): void => {
    turns++;
    if (done.length < 100_000) setImmediate(turn);
  };
  for (let n = 0; n < 100_000; n++) runner.dispatch({ kind: "save", n: n % 200 });
  setImmediate(turn);
  await runner.idle();
  expect(runner.stats.events).toBe(100_000);
  expect(runner.stats.batches).toBeGreaterThan(3);
  expect(turns).toBeGreaterThan(3);
});

test("processes urgent events first, in order and with their own commit", async () => {
  const { runner, done } = rig({ isUrgent: (event) => event.kind === "save" && event.n > 10 });
  for (const n of [1, 2, 11, 3, 12]) runner.dispatch({ kind: "save", n });
  expect(runner.stats.waiting).toBe(5);
  await runner.idle();
  expect(done).toEqual(["commit k11 k12", "saved 11", "saved 12", "commit k1 k2 k3", ...[1, 2, 3].map((n) => `saved ${n}`)]);
});

test("a backlog of ordinary events does not shed urgent events, which have the same limit", async () => {
  const { runner } = rig({ maxInboxSize: 2, isUrgent: (event) => event.kind === "save" && event.n > 10 });
  expect([1, 2, 3, 11, 12, 13].map((n) => runner.dispatch({ kind: "save", n }))).toEqual([true, true, false, true, true, false]);
  await runner.idle();
});

test("a continuous stream of urgent events leaves every second batch to ordinary events", async () => {
  const committed: string[][] = [];
  const { runner } = rig({
    isUrgent: (event) => event.kind === "save" && event.n > 10,
    commit: async (puts) => {
      committed.push(puts.map((put) => put.key));
      if (committed.length < 20) runner.dispatch({ kind: "save", n: 11 });
    },
  });
  for (const n of [11, 1]) runner.dispatch({ kind: "save", n });
  await runner.idle();
  expect(committed.slice(0, 2)).toEqual([["k11"], ["k1", "k11"]]);
});

test("urgent events that fill every batch delay an ordinary event only until those before it are done", async () => {
  const { runner, done } = rig({
    isUrgent: (event) => event.kind === "save" && event.n > 10,
    onStep: () => vi.advanceTimersByTime(5),
  });
  for (const n of [11, 12, 1, 13, 14, 15, 16]) runner.dispatch({ kind: "save", n });
  await runner.idle();
  expect(done.filter((line) => line.startsWith("saved"))).toEqual([11, 12, 13, 1, 14, 15, 16].map((n) => `saved ${n}`));
});
