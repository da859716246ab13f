import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { DetectedMaster } from "./detect-master.ts";
import { electedMaster, fixedMaster, type Outage } from "./master-finder.ts";

const own = (pid: string): DetectedMaster => ({ pid, hostname: "host" });
const standIn = (pid: string): DetectedMaster => ({ pid, problem: "it can't be reached" });
const unresolved: DetectedMaster = { problem: "its name is unknown" };
const silent = { tell: () => {}, over: () => {} };

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** A finder whose looks find what `found` holds at that time. */
function finderOf(found: { now: DetectedMaster }, outage: Outage = silent) {
  const told: (string | undefined)[] = [];
  const back: (string | undefined)[] = [];
  const looks = { count: 0 };
  const finder = fixedMaster("host:5050", outage, async () => {
    looks.count++;
    return found.now;
  });
  void finder.start((pid, isBack) => {
    told.push(pid);
    if (isBack) back.push(pid);
  });
  return { finder, told, back, looks };
}

test("a master that is down when it is looked for is asked again until it tells its own pid", async () => {
  const found = { now: standIn("master@127.0.0.1:5050") };
  const { told, looks } = finderOf(found);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual(["master@127.0.0.1:5050"]);
  expect(looks.count).toBeGreaterThan(1);
  found.now = own("master@10.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual(["master@127.0.0.1:5050", "master@10.0.0.1:5050"]);
  const after = looks.count;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(looks.count).toBe(after);
});

test("a name that can't be resolved is looked up again", async () => {
  const found = { now: unresolved };
  const { finder, told } = finderOf(found);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual([undefined]);
  found.now = own("master@10.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual([undefined, "master@10.0.0.1:5050"]);
  expect(finder.hostname()).toBe("host");
});

test("whoever asks gets an answer, and no outage makes a pid forgotten that the master told", async () => {
  const found = { now: own("master@10.0.0.1:5050") };
  const { finder, told } = finderOf(found);
  await vi.advanceTimersByTimeAsync(0);
  for (const outage of [standIn("master@127.0.0.1:5050"), unresolved]) {
    found.now = outage;
    finder.look();
    await vi.advanceTimersByTimeAsync(0);
    expect(told.at(-1)).toBe("master@10.0.0.1:5050");
  }
  expect(told).toHaveLength(3);
  found.now = own("master@10.0.0.2:5050");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told.slice(3)).toEqual(["master@10.0.0.2:5050"]);
});

test("the answer to an older look does not follow that to a newer one, and none follows stop", async () => {
  const answers: ((found: DetectedMaster) => void)[] = [];
  const told: (string | undefined)[] = [];
  const finder = fixedMaster("host:5050", silent, () => new Promise((resolve) => answers.push(resolve)));
  await finder.start((pid) => told.push(pid));
  finder.look();
  answers[1]?.(own("new"));
  answers[0]?.(own("old"));
  await vi.advanceTimersByTimeAsync(0);
  expect(told).toEqual(["new"]);
  finder.look();
  finder.stop();
  answers[2]?.(standIn("late"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(told).toEqual(["new"]);
  expect(answers).toHaveLength(3);
});

test("a master that was away is told as back at its first answer, within 2 s, though its pid is the old one", async () => {
  const pid = "master@10.0.0.1:5050";
  const found = { now: own(pid) };
  const { finder, told, back } = finderOf(found);
  await vi.advanceTimersByTimeAsync(0);
  found.now = standIn(pid);
  finder.look();
  await vi.advanceTimersByTimeAsync(67_000);
  expect(told).toEqual([pid, pid]);
  found.now = own(pid);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(back).toEqual([pid]);
});

test("thousands of agents that lost their master at the same moment ask for it at different ones", async () => {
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

/** What an outage log would be told, one after the other. */
function recorded(): Outage & { readonly heard: string[] } {
  const heard: string[] = [];
  return { heard, tell: (problem) => void heard.push(problem), over: () => void heard.push("over") };
}

test("says what stands between the agent and its master, and when nothing does", async () => {
  const outage = recorded();
  const found = { now: standIn("master@127.0.0.1:5050") };
  finderOf(found, outage);
  await vi.advanceTimersByTimeAsync(0);
  expect(outage.heard).toEqual(["No master found for --master=host:5050: it can't be reached"]);
  found.now = own("master@127.0.0.1:5050");
  await vi.advanceTimersByTimeAsync(2_000);
  expect(outage.heard.at(-1)).toBe("over");
});

test("a group in which nobody leads is an outage until somebody does", async () => {
  const outage = recorded();
  let change: (data: Uint8Array | undefined) => void = () => {};
  const watchLeader = async (onChange: typeof change) => {
    change = onChange;
    return { stop: () => {} };
  };
  await electedMaster("zk://mesos:s3cret@host/mesos", { watchLeader }, outage).start(() => {});
  expect(outage.heard).toEqual(["No leading master at --master=zk://…@host/mesos"]);
  change(new TextEncoder().encode(JSON.stringify({ id: "x", ip: 1, port: 5050, pid: "master@10.0.0.1:5050" })));
  expect(outage.heard.at(-1)).toBe("over");
});
