/** Tests a Docker Engine crash under a running agent, and containers that an operator has renamed. */
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Exit } from "@mesolite/base";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { need } from "../../../tests/support/needs.ts";
import { docker } from "../../../tests/docker/image.ts";
import { dockerWorld } from "./docker-world.ts";

test("after an engine crash, containers keep running, their output is complete and their exits are reported", async (context) => {
  need(context, "docker", "netns");
  const netns = addNetns();
  const engine = await startPrivateDockerd({ netns: netns.name }).catch((error: unknown) => {
    netns.remove();
    throw error;
  });
  const world = dockerWorld(engine.socket);
  try {
    const containerizer = await world.make();
    await containerizer.recover([]);
    const exits = new Map<string, Exit>();
    containerizer.onExit(({ containerId, exit }) => exits.set(containerId, exit));
    // An exit before the engine has returned may count as an interruption, so the counter waits for the restart.
    const count = "i=0; while [ $i -lt 300 ]; do echo $i; i=$((i+1)); sleep 0.01; done";
    const counter = world.command(`${count}; until [ -e /mnt/mesos/sandbox/restarted ]; do sleep 0.05; done; exit 6`);
    const brief = world.command("sleep 0.7; exit 5");
    for (const spec of [counter, brief]) expect((await containerizer.launch(spec, 1)).kind).toBe("started");
    await sleep(500);
    await engine.crash();
    writeFileSync(`${counter.sandboxDir}/restarted`, "");
    for (let waitedMs = 0; exits.size < 2 && waitedMs < 20_000; waitedMs += 50) await sleep(50);
    expect(exits.get(counter.containerId)).toEqual({ kind: "exited", code: 6 });
    expect(exits.get(brief.containerId)?.kind).toBe("exited");
    expect(readFileSync(`${counter.sandboxDir}/stdout`, "utf8").trim().split("\n")).toEqual(
      Array.from({ length: 300 }, (_, index) => String(index)),
    );
    expect(readFileSync(`${counter.sandboxDir}/stderr`, "utf8")).toMatch(
      /^mesolite: output from .* was recovered from the Docker/,
    );
    for (const spec of [counter, brief]) await containerizer.destroy(spec.containerId);
    await containerizer.close();
  } finally {
    world.remove();
    await engine.stop();
    netns.remove();
  }
});

test("a renamed container is still killed and removed", async (context) => {
  need(context, "docker", "netns");
  const netns = addNetns();
  const engine = await startPrivateDockerd({ netns: netns.name }).catch((error: unknown) => {
    netns.remove();
    throw error;
  });
  const world = dockerWorld(engine.socket);
  try {
    const containerizer = await world.make();
    const exits: Exit[] = [];
    containerizer.onExit(({ exit }) => exits.push(exit));
    const spec = world.command("sleep 3600");
    expect((await containerizer.launch(spec, 1)).kind).toBe("started");
    docker(engine.socket, "rename", `mesos-${spec.containerId}`, "mine");
    await containerizer.kill(spec.containerId, "SIGKILL");
    for (let waitedMs = 0; exits.length === 0 && waitedMs < 5_000; waitedMs += 50) await sleep(50);
    expect(exits).toEqual([{ kind: "exited", code: 137 }]);
    await containerizer.destroy(spec.containerId);
    await containerizer.close();
    expect(docker(engine.socket, "ps", "-a", "--format", "{{.Names}}", "--filter", "name=mine")).toBe("");
  } finally {
    world.remove();
    await engine.stop();
    netns.remove();
  }
});
