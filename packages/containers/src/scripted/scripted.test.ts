import { randomUUID } from "node:crypto";
import { describe, expect, test } from "vitest";
import type { ContainerSpec } from "@mesolite/base";
import { type Behaviour, containerizerContract } from "../contract/cases.ts";
import { parseScript, scriptOf } from "./script.ts";
import { scriptedContainerizer } from "./scripted-containerizer.ts";
import { ScriptedHost } from "./scripted-containers.ts";

function spec(script: string): ContainerSpec {
  const containerId = randomUUID();
  return {
    containerId,
    frameworkId: "f",
    executorId: "e",
    taskId: "t",
    sandboxDir: "/s",
    containerizer: "mesos",
    command: { kind: "shell", value: "server" },
    volumes: [],
    cpus: 2,
    memMiB: 32,
    environment: { MESOLITE_SCRIPT: script },
    uris: [],
  };
}

const scripts: Record<Behaviour["kind"], (behaviour: Behaviour) => string> = {
  exit: (behaviour) => (behaviour.kind === "exit" ? `run=${behaviour.afterMs},exit=${behaviour.code}` : ""),
  forever: () => "",
  stubborn: () => "stubborn",
  unstartable: () => "fail=there is no such image",
};

describe("the contract", () => {
  // The contract cases use real time.
  const host = new ScriptedHost({
    now: () => Date.now(),
    after(delayMs, callback) {
      const timer = setTimeout(callback, Math.min(delayMs, 2 ** 31 - 1));
      return () => clearTimeout(timer);
    },
  });
  const harness = {
    make: async () => scriptedContainerizer(host),
    spec: (behaviour: Behaviour) => spec(scripts[behaviour.kind](behaviour)),
    hasSandboxes: false,
    stepTimeoutMs: 5000,
  };
  test.each(containerizerContract.map((one) => [one.name, one] as const))("%s", async (_name, one) => one.run(harness));
});

/** Creates a host with a virtual clock that jumps to the next timer. */
function virtualHost() {
  let nowMs = 0;
  let timers: { atMs: number; callback: () => void }[] = [];
  const host = new ScriptedHost({
    now: () => nowMs,
    after(delayMs, callback) {
      const timer = { atMs: nowMs + delayMs, callback };
      timers.push(timer);
      return () => (timers = timers.filter((one) => one !== timer));
    },
  });
  const advance = (toMs: number) => {
    for (;;) {
      const next = timers.filter((one) => one.atMs <= toMs).sort((a, b) => a.atMs - b.atMs)[0];
      if (!next) break;
      timers = timers.filter((one) => one !== next);
      nowMs = next.atMs;
      next.callback();
    }
    nowMs = toMs;
  };
  return { host, advance };
}

test("follows the script's timing, and reports the exit to an agent that takes over", () => {
  const { host, advance } = virtualHost();
  const events: string[] = [];
  const listenerFor = (agent: string) => (exited: { exit: unknown }) =>
    void events.push(`${agent} ${JSON.stringify(exited.exit)}`);
  host.attach(listenerFor("first"));
  const one = spec("start=100,run=1000,exit=3");
  host.launch(one, (outcome) => events.push(outcome.kind));
  advance(99);
  expect(events).toEqual([]);
  advance(100);
  expect(events).toEqual(["started"]);
  host.attach(listenerFor("second"));
  expect(host.recover([one]).get(one.containerId)).toMatchObject({ kind: "running" });
  advance(1099);
  expect(events).toHaveLength(1);
  advance(1100);
  expect(events).toEqual(["started", 'second {"kind":"exited","code":3}']);
  expect(host.recover([one]).get(one.containerId)).toEqual({ kind: "exited", exit: { kind: "exited", code: 3 } });
});

test("drops a launch that had not started when its agent died", () => {
  const { host, advance } = virtualHost();
  const one = spec("start=100");
  let outcomes = 0;
  host.launch(one, () => outcomes++);
  host.attach(() => {});
  expect(host.recover([one]).get(one.containerId)).toEqual({ kind: "neverStarted" });
  advance(1000);
  expect([outcomes, host.running()]).toEqual([0, []]);
});

test("simulates OOM kills, slow shutdowns and ignored SIGTERMs", () => {
  const { host, advance } = virtualHost();
  const events: unknown[] = [];
  host.attach((exited) => events.push(exited.limitation?.reason ?? exited.exit));
  const [oom, slow, stubborn] = [spec("run=10,oom"), spec("term=50"), spec("stubborn")];
  for (const one of [oom, slow, stubborn]) host.launch(one, () => {});
  advance(10);
  host.kill(slow.containerId, "SIGTERM");
  host.kill(stubborn.containerId, "SIGTERM");
  advance(59);
  expect(events).toEqual(["REASON_CONTAINER_LIMITATION_MEMORY"]);
  advance(60);
  host.kill(stubborn.containerId, "SIGKILL");
  advance(61);
  expect(events.slice(1)).toEqual([
    { kind: "signaled", signal: 15 },
    { kind: "signaled", signal: 9 },
  ]);
});

test.each([
  ["true", 0, 0],
  ["false", 0, 1],
  ["sleep 2; exit 4", 2000, 4],
  ["sleep 0.5 && false", 500, 1],
  ["python3 -m http.server", undefined, 0],
])("command %j runs %s ms and exits with %s", (value, runMs, code) => {
  expect(scriptOf({ command: { kind: "shell", value }, environment: {} })).toMatchObject({
    ok: true,
    value: { end: { kind: "exit", code } },
  });
  const script = scriptOf({ command: { kind: "shell", value }, environment: {} });
  expect(script.ok && script.value.runMs).toBe(runMs);
});

test("reports which part of a script is invalid", () => {
  expect(parseScript("run=5,jump")).toEqual({ ok: false, error: 'cannot parse MESOLITE_SCRIPT at "jump"' });
  expect(parseScript("run=soon").ok).toBe(false);
});
