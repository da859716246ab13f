import { expect, onTestFinished, test, vi } from "vitest";
import { oomKillsOf, parseOomKill } from "./oom-kills.ts";

const record = (culprit: string, victim: string, priority = 6) =>
  `${priority},812,424502429,-;oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=/,mems_allowed=0,${culprit},task_memcg=${victim},task=tail,pid=25635,uid=0\n`;

test.each([
  ["a container's limit", record("oom_memcg=/mesos/c1", "/mesos/c1"), { victimOf: "c1", limitOf: "c1" }],
  ["a parent's limit", record("oom_memcg=/mesos/c1", "/mesos/c1/mesos/n1"), { victimOf: "n1", limitOf: "c1" }],
  ["the host", record("global_oom", "/mesos/c1"), { victimOf: "c1", limitOf: undefined }],
  ["a record written by another program", record("oom_memcg=/mesos/c1", "/mesos/c1", 14), undefined],
  ["an unrelated record", "4,339,380878792,-;soft_limit_in_bytes is deprecated\n", undefined],
])("parses the cause of an OOM kill from the kernel log: %s", (_name, text, kill) => {
  expect(parseOomKill(text)).toEqual(kill);
});

test("opens the log once it is readable, and reads each record once", () => {
  const waiting = [record("global_oom", "/mesos/c1"), "", record("global_oom", "/mesos/c2")];
  let readable = false;
  let opened = 0;
  const kills = oomKillsOf(() => {
    opened++;
    return readable ? () => waiting.shift() : undefined;
  });
  expect(kills()).toEqual([]);
  readable = true;
  expect(kills().map(({ victimOf }) => victimOf)).toEqual(["c1", "c2"]);
  waiting.push(record("global_oom", "/mesos/c3"));
  expect(kills().map(({ victimOf }) => victimOf)).toEqual(["c1", "c2", "c3"]);
  expect(opened).toBe(2);
});

test("reads a long log in batches, without blocking the event loop", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const longest = 1_000;
  let read = 0;
  const kills = oomKillsOf(() => () => (read < 2.5 * longest ? record("global_oom", `/mesos/c${read++}`) : undefined));
  expect(kills().at(-1)?.victimOf).toBe(`c${longest - 1}`);
  vi.advanceTimersToNextTimer();
  expect(read).toBe(2 * longest);
  vi.advanceTimersToNextTimer();
  expect(vi.getTimerCount()).toBe(0);
  expect(kills()).toHaveLength(longest);
  expect(kills().at(-1)?.victimOf).toBe(`c${2.5 * longest - 1}`);
});
