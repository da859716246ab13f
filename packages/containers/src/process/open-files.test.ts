import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { processWorld } from "../../test/process-world.ts";
import { inheritedSoft, originalOpenFiles } from "./open-files.ts";

afterEach(() => vi.unstubAllEnvs());

test("finds the limit from before the first Node process raised it, unless limits were set explicitly since", () => {
  const raised = { soft: 4096, hard: 4096 };
  const shell = { soft: 1024, hard: 4096 };
  expect(inheritedSoft([raised, raised, shell, { soft: 256, hard: 9999 }])).toBe(1024);
  expect(inheritedSoft([raised, raised])).toBeUndefined();
  expect(inheritedSoft([])).toBeUndefined();
  expect(originalOpenFiles({ MESOLITE_OPEN_FILES: "77" })).toBe("77");
});

test("a task gets the open file limit that the agent was started with, not the one that Node raised", async () => {
  vi.stubEnv("MESOLITE_OPEN_FILES", "123");
  const world = processWorld({ switchUser: false });
  const containerizer = await world.make();
  try {
    const spec = world.command("ulimit -Sn");
    const ended = new Promise((resolve) => containerizer.onExit(resolve));
    expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
    await ended;
    expect(readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("123\n");
    await containerizer.destroy(spec.containerId);
  } finally {
    await containerizer.close();
    world.remove();
  }
});

test("the agent's executables start through a shell that passes on the limit", () => {
  for (const name of ["mesos-agent", "mesos-slave"]) {
    const program = new URL(`../../../../bin/${name}`, import.meta.url).pathname;
    const lines = readFileSync(program, "utf8").split("\n");
    expect(lines[0]).toBe("#!/bin/sh");
    // The second line is shell code. Replace Node with `env` to see the environment that it would get.
    const shown = String(lines[1]).replace('exec node "$0" "$@"', "exec env");
    expect(execFileSync("/bin/sh", ["-c", `ulimit -Sn 99\n${shown}`], { encoding: "utf8" })).toContain(
      "MESOLITE_OPEN_FILES=99\n",
    );
  }
});
