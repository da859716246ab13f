/** The checkpoints that the second release's agent stored must remain readable and keep their meaning. */
import { readFileSync } from "node:fs";
import { Viewer } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { contextOf, replyOf, requestOf, textOf } from "../../packages/agent/test/api-request.ts";
import { commandTask, free, scalar, World } from "../../packages/agent/test/world.ts";

function loadStore(world: World, name: string): void {
  const stored: Record<string, string> = JSON.parse(readFileSync(new URL(`second-release/${name}`, import.meta.url), "utf8"));
  for (const [key, value] of Object.entries(stored)) world.store.set(key, new Uint8Array(Buffer.from(value, "base64")));
  world.lives = 1; // The release used the first seed, so its container IDs would repeat.
}

// The agent has gpus:1. It runs a command, a task group and a custom executor with one task, all without GPUs.
test("tasks and executors without GPU assignments are recovered, and the GPU is free", () => {
  const resources = [free("cpus", 4), free("mem", 4096), free("gpus", 1)];
  const world = new World({ agentInfo: { hostname: "host", port: 5051, resources } });
  loadStore(world, "agent-store.json");
  world.start();
  const specs = world.of("recoverContainers").flatMap(({ containers }) => containers);
  const containers = specs.map(({ containerId }) => ({ containerId, state: { kind: "running", pid: 4242 } as const }));
  world.feed({ kind: "containersRecovered", containers });
  world.register().run(commandTask("train", { resources: [scalar("cpus", 1), scalar("gpus", 1)] }));

  const runs = [...world.agent.state.frameworks.get("f-1")!.runs].map(([id, { phase, gpus }]) => [id, phase, gpus]);
  expect(runs.sort((a, b) => String(a[0]).localeCompare(String(b[0])))).toEqual([
    ["command", "running", undefined],
    ["hosted", "running", undefined],
    ["member", "running", undefined],
    ["train", "launching", ["0"]],
  ]);
  expect([...world.of("killContainer"), ...world.of("setContainerGpus")]).toEqual([]);
});

// Two commands of the user "nobody" have failed. The agent kept the details of only the newer one.
test("sandboxes without a summary are listed, and one whose user is unknown is hidden from a restricted caller", () => {
  const world = new World();
  loadStore(world, "agent-sandboxes.json");
  world.up();
  const list = (context = contextOf(world)): unknown =>
    JSON.parse(textOf(replyOf(requestOf("GET /files/sandboxes"), context).body)).tasks;
  const newer = { task_id: "newer", state: "TASK_FAILED", path: "/frameworks/f-1/executors/newer/runs/latest" };
  const older = { task_id: "older", state: "TASK_UNKNOWN", path: "/frameworks/f-1/executors/older/runs/latest" };
  expect(list()).toEqual(expect.arrayContaining([expect.objectContaining(newer), expect.objectContaining(older)]));
  const rules = { access_sandboxes: [{ principals: ["ann"], objects: ["nobody"] }] };
  expect(list(contextOf(world, { viewer: new Viewer({ permissive: false, rules }, "ann") }))).toMatchObject([newer]);
});
