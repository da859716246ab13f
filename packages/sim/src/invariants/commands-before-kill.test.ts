import type { TaskRun } from "@mesolite/agent";
import { beforeKillLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import { CommandsBeforeKill } from "./commands-before-kill.ts";

const probe = {
  kind: "command",
  command: { kind: "shell", value: "leave 100 1" },
  environment: {},
  sandboxDir: "/s",
  keepsOutput: true,
} as const;

function killed(fields: Partial<TaskRun["kill"]> = {}): TaskRun {
  const info = {
    name: "t",
    task_id: { value: "t" },
    agent_id: { value: "a" },
    labels: { labels: [{ key: beforeKillLabel, value: "" }] },
  };
  return {
    kind: "command",
    frameworkId: "f",
    executorId: "t",
    containerId: "c",
    attempt: 1,
    phase: "running",
    task: { info, frameworkId: "f", state: "TASK_RUNNING", statuses: [] },
    launchedAtMs: 1,
    startedAtMs: 2,
    kill: { cause: "requested", startedAtMs: 3, deadlineMs: 4, ...fields },
  };
}

test("a task must not be terminated before its pre-kill command has run, unless a reason is reported or there was no time", () => {
  const commands = new CommandsBeforeKill();
  expect(() => commands.checkTerminated(killed(), false)).toThrow("task t was killed without running its pre-kill command");
  commands.checkTerminated(killed(), true);
  commands.checkTerminated(killed({ commandProblem: "it did not end in its time" }), false);
  commands.checkTerminated(killed({ cause: "frameworkRemoved" }), false);
  commands.checkTerminated(killed({ startedAtMs: 1 }), false); // The task was killed before it started.
  expect(commands.begin("c", probe, 1_000)).toEqual({ inMs: 100, result: { kind: "command", exitCode: 1 } });
  expect(commands.begin("c", probe, 50)).toMatchObject({ inMs: 50, result: { kind: "failed" } });
  commands.checkTerminated(killed(), false);
});
