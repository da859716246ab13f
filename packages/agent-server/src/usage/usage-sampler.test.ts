import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type MeasuredTask } from "@mesolite/agent";
import { expect, onTestFinished, test, vi } from "vitest";
import { UsageSampler, type UsageSamplerParts } from "./usage-sampler.ts";

const stepMs = 300_000;
const startMs = 6_000_000 * stepMs;
const ids = { taskId: "t", frameworkId: "f", executorId: "e", containerId: "c", user: "u", appId: "/a" };
const task: MeasuredTask = { ...ids, startedAtMs: startMs, allocated: { cpus: 1, memMiB: 64 } };

/** Returns an agent whose task uses half a core and 8 MiB. */
function fakeAgent() {
  const parent = mkdtempSync(join(tmpdir(), "mesolite-usage-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const agent = {
    dir: join(parent, "usage"),
    nowMs: startMs,
    isDiskFull: false,
    measurements: 0,
    warnings: [] as string[],
    start: (more: Partial<UsageSamplerParts> = {}): UsageSampler => {
      const usage = async () => {
        agent.measurements++;
        return { timestampMs: agent.nowMs, cpusUserSecs: (agent.nowMs - startMs) / 2000, memRssBytes: 8 * 2 ** 20 };
      };
      const sampler = new UsageSampler({
        dir: agent.dir,
        containerizer: { usage },
        tasks: () => [task],
        nowMs: () => agent.nowMs,
        isDiskFull: () => agent.isDiskFull,
        warn: (message) => agent.warnings.push(message),
        ...more,
      });
      onTestFinished(() => sampler.stop());
      return sampler;
    },
    sampleAfter: async (sampler: UsageSampler, ms: number): Promise<void> => {
      agent.nowMs += ms;
      await sampler.current();
      await sampler.save();
    },
  };
  return agent;
}

const point = { atMs: startMs, allocated: { cpus: 1, memMiB: 64 }, used: { cpus: 0.5, memMiB: 8 } };

test("concurrent and frequent requests share one sample", async () => {
  const agent = fakeAgent();
  const sampler = agent.start();
  await Promise.all([sampler.current(), sampler.current()]);
  await agent.sampleAfter(sampler, 1_000);
  expect(agent.measurements).toBe(1);
  await agent.sampleAfter(sampler, 2_000);
  expect(agent.measurements).toBe(2);
});

test("the history survives a crash, and expired files are removed", async () => {
  const agent = fakeAgent();
  await agent.sampleAfter(agent.start(), 60_000);
  const restarted = agent.start();
  await agent.sampleAfter(restarted, 60_000);
  expect(restarted.stores.day.points(agent.nowMs, ({ appId }) => appId === "/a")).toEqual([point]);
  await agent.sampleAfter(restarted, 86_400_000);
  expect(readdirSync(agent.dir)).toEqual([`${startMs + 86_400_000}.json.gz`]);
});

test("a step in format 1 opens, and damaged files are skipped", async () => {
  const agent = fakeAgent();
  mkdirSync(agent.dir);
  const step = `{"version":1,"atMs":${startMs},"seconds":60,"agent":[30,480,60,3840],"apps":[{"frameworkId":"f","appId":"/a","user":"u","sums":[30,480,60,3840]}]}`;
  writeFileSync(join(agent.dir, `${startMs}.json.gz`), gzipSync(step));
  writeFileSync(join(agent.dir, `${startMs - stepMs}.json.gz`), gzipSync(step).subarray(0, 30));
  writeFileSync(join(agent.dir, `${startMs - 2 * stepMs}.json.gz`), gzipSync('{"version":1,"apps":[null]}'));
  const sampler = agent.start({ tasks: () => undefined });
  await sampler.current();
  expect(sampler.stores.day.points(startMs)).toEqual([point]);
  expect(sampler.stores.day.points(startMs, ({ appId }) => appId === "/a")).toEqual([point]);
  expect(agent.warnings).toEqual([expect.stringContaining("Skipped 2 unreadable files")]);
});

test("steps that could not be saved are written later", async () => {
  const agent = fakeAgent();
  const sampler = agent.start();
  agent.isDiskFull = true;
  await agent.sampleAfter(sampler, 60_000);
  // This write fails if the sampler has created the directory, and then makes the sampler's own writes fail.
  writeFileSync(agent.dir, "");
  agent.isDiskFull = false;
  await agent.sampleAfter(sampler, stepMs);
  await agent.sampleAfter(sampler, stepMs);
  expect(agent.warnings).toEqual([expect.stringContaining("Failed to save the usage history")]);
  rmSync(agent.dir);
  await sampler.save();
  expect(readdirSync(agent.dir)).toHaveLength(3);
});

test("if a measurement hangs, the tasks are listed without usage", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const sample = fakeAgent()
    .start({ containerizer: { usage: () => new Promise(() => {}) } })
    .current();
  await vi.advanceTimersByTimeAsync(3_000);
  expect((await sample).tasks.map(({ taskId, used }) => [taskId, used])).toEqual([["t", {}]]);
});

test("the history of a month has a sample from 29 days ago after a restart, but none from 31 days ago", async () => {
  const agent = fakeAgent();
  await agent.sampleAfter(agent.start(), 60_000);
  for (const [days, count] of [
    [29, 1],
    [31, 0],
  ] as const) {
    agent.nowMs = startMs + days * 86_400_000;
    const restarted = agent.start({ tasks: () => undefined });
    await restarted.current();
    expect(restarted.stores.month.points(agent.nowMs, ({ appId }) => appId === "/a")).toHaveLength(count);
  }
});
