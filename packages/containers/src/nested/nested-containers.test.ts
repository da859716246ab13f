import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ContainerSpec, ok } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { ScriptedHost } from "../scripted/scripted-containers.ts";
import { scriptedContainerizer } from "../scripted/scripted-containerizer.ts";
import { NestedContainers } from "./nested-containers.ts";

/** Creates a scripted host on which the test can start successive agents. */
function machine() {
  const runtimeDir = mkdtempSync(join(tmpdir(), "mesolite-nested-"));
  onTestFinished(() => rmSync(runtimeDir, { recursive: true, force: true }));
  const host = new ScriptedHost({
    now: () => Date.now(),
    after(delayMs, callback) {
      const timer = setTimeout(callback, delayMs).unref();
      return () => clearTimeout(timer);
    },
  });
  const agent = () => new NestedContainers(scriptedContainerizer(host), { runtimeDir, owner: "agent" });
  return { host, agent, runtimeDir };
}

const forever = new AbortController().signal;

function spec(containerId: string, more: Partial<ContainerSpec> = {}): ContainerSpec {
  return {
    containerId,
    frameworkId: "",
    executorId: "",
    taskId: containerId,
    sandboxDir: "/nowhere",
    containerizer: "mesos",
    command: { kind: "shell", value: "sleep 3600" },
    volumes: [],
    cpus: 0,
    memMiB: 0,
    environment: {},
    uris: [],
    ...more,
  };
}

test.each([
  ["survives an agent restart", true, ["task", "alone", "inner"]],
  ["is killed by an agent that recovers in cleanup mode", false, ["task"]],
])("a standalone container %s", async (_what, keepStandalone, running) => {
  const { host, agent } = machine();
  const task = spec("task", { frameworkId: "f", taskId: "t" });
  await scriptedContainerizer(host).launch(task, 1);
  const first = agent();
  for (const one of [spec("alone"), spec("inner", { parent: "alone" })]) expect(await first.launch(one)).toEqual(ok(undefined));
  for (let life = 0; life < 2; life++) {
    const next = agent();
    expect([...(await next.recover([task], keepStandalone)).keys()]).toEqual(["task"]);
    expect(host.running()).toEqual(running);
    expect(next.running().map(({ containerId }) => containerId)).toEqual(running.slice(1));
  }
});

test("reports to the agent only the exits of the agent's own containers", async () => {
  const { host, agent } = machine();
  const nested = agent();
  const reported: string[] = [];
  nested.onExit(({ containerId }) => void reported.push(containerId));
  const ids = ["task", "alone"];
  host.launch(spec("task"), () => undefined);
  await nested.launch(spec("alone"));
  for (const id of ids) host.kill(id, "SIGKILL");
  await nested.wait("alone", false, forever);
  await expect.poll(() => reported).toEqual(["task"]);
});

test("a standalone container's id can be reused immediately, but a nested container's id never can", async () => {
  const { host, agent } = machine();
  const nested = agent();
  const brief = { command: { kind: "shell", value: "exit 3" } } as const;
  await nested.launch(spec("outer"));
  for (let round = 0; round < 3; round++) {
    expect(await nested.launch(spec("alone", brief))).toEqual(ok(undefined));
    expect(await nested.wait("alone", false, forever)).toMatchObject({ exit: { kind: "exited", code: 3 } });
  }
  expect(await nested.launch(spec("alone"))).toEqual(ok(undefined));
  expect(await nested.launch(spec("alone"))).toEqual({ ok: false, error: "exists" });
  expect(await nested.launch(spec("inner", { ...brief, parent: "outer" }))).toEqual(ok(undefined));
  await nested.wait("inner", false, forever);
  expect(await nested.launch(spec("inner", { parent: "outer" }))).toEqual({ ok: false, error: "exists" });
  expect(host.running()).toEqual(["outer", "alone"]);
});
