import { outputsPath } from "@mesolite/api";
import { gangLabel, jobPriorityLabel } from "@mesolite/base";
import type { CommandInfo, RunInfo, TaskInfo } from "@mesolite/wire";
import { type Gang, rankLabel, rankVariables, withLabels } from "../matching/rank-info.ts";
import type { Instance } from "../model/instance.ts";
import type { ActiveRun } from "../model/job-run.ts";
import { forbiddenFramework } from "../permissions/forbidden-framework.ts";
import { usesImage } from "../runspec/app/app-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Builds a task of a job run. @param taskOf builds the task of an app */
export function runTask(
  state: MarathonState,
  active: ActiveRun,
  { number }: Instance,
  gang: Gang | undefined,
  taskOf: (spec: App) => TaskInfo,
): TaskInfo {
  const {
    run: { job },
    spec,
  } = active;
  const { workdir = ".", framework } = job.run;
  const rank = number === undefined ? undefined : { rank: number, size: job.parallelism ?? 1, gang };
  const task = withLabels(taskOf(rank ? { ...spec, env: { ...rankVariables(rank, spec.gpus), ...spec.env } } : spec), {
    // Without a priority, a driver gives way last, like an app. All tasks of its framework would end with it.
    ...(!framework && { [jobPriorityLabel]: String(job.priority ?? 0) }),
    ...(job.gang && { [gangLabel]: spec.id }),
    ...(rank && rankLabel(rank)),
  });
  const run = runInfoOf(state, active, number ?? 0);
  return {
    ...task,
    name: gang?.taskNames?.[number ?? 0] ?? task.name,
    ...(task.command && workdir !== "." && !usesImage(spec) && { command: inDirectory(task.command, workdir) }),
    ...(Object.values(run).some(Boolean) && { run }),
  };
}

function runInfoOf(state: MarathonState, { run, spec }: ActiveRun, rank: number): RunInfo {
  const { id, job, repeats, taskCount } = run;
  const { workdir, startInSandbox, outputs = [], framework } = job.run;
  // A run follows a volume that is older than its team into another role, where the team's policy would not apply.
  const isInOwnRole = (teamRoleOf(state.config, jobPath(job.id)) ?? spec.role) === spec.role;
  return {
    workdir,
    starts_in_sandbox: startInSandbox,
    stops_children_first: outputs.length > 0 || run.isOneOff,
    registers_framework: framework && isInOwnRole && !forbiddenFramework(state, job),
    ...(outputs.length > 0 && {
      outputs,
      outputs_uri: `artifact://${outputsPath(job.id, repeats ?? id, rank)}`,
      requires_outputs: !job.gang || rank === 0,
      restores_outputs: taskCount > 0 || repeats !== undefined,
    }),
  };
}

function inDirectory(command: CommandInfo, directory: string): CommandInfo {
  const words = command.shell ? ["/bin/sh", "-c", command.value ?? ""] : (command.arguments ?? []);
  return {
    ...command,
    shell: false,
    value: "/bin/sh",
    arguments: ["sh", "-c", 'cd -- "$1" && shift && exec "$@"', "workdir", directory, ...words],
  };
}
