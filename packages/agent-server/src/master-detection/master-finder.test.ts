import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { DetectedMaster } from "./detect-master.ts";
import { electedMaster, fixedMaster, type Outage } from "./master-finder.ts";

const own = (pid: string): DetectedMaster => ({ pid, hostname: "host" });
const standIn = (pid: string): DetectedMaster => ({ pid, problem: "it can't be reached" });
const unresolved: DetectedMaster = { problem: "its name is unknown" };
const silent = { report: () => {}, clear: () => {} };

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** Creates a finder whose detection attempts return the current value of `found`. */
function finderOf(found: { now: DetectedMaster }, outage: Outage = silent) {
  const reported: (string | undefined)[] = [];
  const back: (string | undefined)[] = [];
  const attempts = { count: 0 };
  const finder = fixedMaster("host:5050", outage, async () => {
    attempts.count++;
    return found.now;
  });
  void finder.start((pid, isBack) => {
    reported.push(pid);
    if (isBack) back.push(pid);
  });
  return { finder, reported, back, attempts };
}

test("polls an unreachable master until it reports its PID", async () => {
  const found = { now: standIn("master@127.0.0.1:5050") };
  const { reported, attempts } = finderOf(found);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported).toEqual(["master@127.0.0.1:5050"]);
  expect(attempts.count).toBeGreaterThan(1);
  found.now = own("master@10.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported).toEqual(["master@127.0.0.1:5050", "master@10.0.0.1:5050"]);
  const after = attempts.count;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(attempts.count).toBe(after);
});

test("retries a name that cannot be resolved", async () => {
  const found = { now: unresolved };
  const { finder, reported } = finderOf(found);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported).toEqual([undefined]);
  found.now = own("master@10.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported).toEqual([undefined, "master@10.0.0.1:5050"]);
  expect(finder.hostname()).toBe("host");
});

test("always calls back on an explicit refresh, and keeps a reported PID through outages", async () => {
  const found = { now: own("master@10.0.0.1:5050") };
  const { finder, reported } = finderOf(found);
  await vi.advanceTimersByTimeAsync(0);
  for (const outage of [standIn("master@127.0.0.1:5050"), unresolved]) {
    found.now = outage;
    finder.refresh();
    await vi.advanceTimersByTimeAsync(0);
    expect(reported.at(-1)).toBe("master@10.0.0.1:5050");
  }
  expect(reported).toHaveLength(3);
  found.now = own("master@10.0.0.2:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported.slice(3)).toEqual(["master@10.0.0.2:5050"]);
});

test("discards stale detection results and results that arrive after stop", async () => {
  const answers: ((found: DetectedMaster) => void)[] = [];
  const reported: (string | undefined)[] = [];
  const finder = fixedMaster("host:5050", silent, () => new Promise((resolve) => answers.push(resolve)));
  await finder.start((pid) => reported.push(pid));
  finder.refresh();
  answers[1]?.(own("new"));
  answers[0]?.(own("old"));
  await vi.advanceTimersByTimeAsync(0);
  expect(reported).toEqual(["new"]);
  finder.refresh();
  finder.stop();
  answers[2]?.(standIn("late"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(reported).toEqual(["new"]);
  expect(answers).toHaveLength(3);
});

test("reports within 2 s that a master is back, even if its PID is unchanged", async () => {
  const pid = "master@10.0.0.1:5050";
  const found = { now: own(pid) };
  const { finder, reported, back } = finderOf(found);
  await vi.advanceTimersByTimeAsync(0);
  found.now = standIn(pid);
  finder.refresh();
  await vi.advanceTimersByTimeAsync(67_000);
  expect(reported).toEqual([pid, pid]);
  found.now = own(pid);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(back).toEqual([pid]);
});

test("adds jitter to retries so that agents do not poll the master at the same moment", async () => {
  const random = vi.spyOn(Math, "random");
  onTestFinished(() => random.mockRestore());
  const waits: number[] = [];
  for (const drawn of [0, 0.25, 0.75]) {
    random.mockReturnValue(drawn);
    const { finder } = finderOf({ now: standIn("master@127.0.0.1:5050") });
    await vi.advanceTimersByTimeAsync(0);
    const foundMs = Date.now();
    await vi.advanceTimersToNextTimerAsync();
    waits.push(Date.now() - foundMs);
    finder.stop();
  }
  expect(waits).toEqual([1_000, 1_250, 1_750]);
});

/** A fake outage log that records its calls in order. */
function recorded(): Outage & { readonly calls: string[] } {
  const calls: string[] = [];
  return { calls, report: (problem) => void calls.push(problem), clear: () => void calls.push("over") };
}

test("logs why the master is unreachable and when the outage is over", async () => {
  const outage = recorded();
  const found = { now: standIn("master@127.0.0.1:5050") };
  finderOf(found, outage);
  await vi.advanceTimersByTimeAsync(0);
  expect(outage.calls).toEqual(["No master found for --master=host:5050: it can't be reached"]);
  found.now = own("master@127.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(2_000);
  expect(outage.calls.at(-1)).toBe("over");
});

test("reports an outage while no leader is elected", async () => {
  const outage = recorded();
  let change: (data: Uint8Array | undefined) => void = () => {};
  const watchLeader = async (onChange: typeof change) => {
    change = onChange;
    return { stop: () => {} };
  };
  await electedMaster("zk://mesos:s3cret@host/mesos", { watchLeader }, outage).start(() => {});
  expect(outage.calls).toEqual(["No leading master at --master=zk://…@host/mesos"]);
  change(new TextEncoder().encode(JSON.stringify({ id: "x", ip: 1, port: 5050, pid: "master@10.0.0.1:5050" })));
  expect(outage.calls.at(-1)).toBe("over");
});
