import type { ContainerSpec } from "@mesolite/base";
import type { ExecutorInfo } from "@mesolite/wire";
import { requestLaunch } from "../gpus/request-launch.ts";
import { agentIdOf } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import type { FrameworkRecord } from "../state/framework-record.ts";
import { withSandbox } from "../state/sandbox-path.ts";
import type { Turn } from "../state/turn.ts";
import { saveExecutor } from "../store/executor-checkpoint.ts";

/** Requests the launch or relaunch of an executor's container. */
export function launchExecutor(turn: Turn, { kind, spec, attempt }: ExecutorRecord): void {
  if (spec) requestLaunch(turn, { spec, attempt, ...(kind === "custom" && { isExecutor: true }) });
}

/** Creates an executor's record and requests the launch of its container. */
export function startExecutor(
  turn: Turn,
  framework: FrameworkRecord,
  kind: ExecutorRecord["kind"],
  info: ExecutorInfo,
  spec: ContainerSpec,
): ExecutorRecord {
  const record: ExecutorRecord = {
    kind,
    frameworkId: framework.id,
    executorId: spec.executorId,
    containerId: spec.containerId,
    agentId: agentIdOf(turn.state) ?? "",
    info,
    spec,
    attempt: 1,
    phase: "launching",
    launchedAtMs: turn.nowMs,
    hasSubscribed: false,
    completedTasks: [],
  };
  const executor = withSandbox(record, spec.sandboxDir, turn.state.config.workDir);
  saveExecutor(turn, executor);
  launchExecutor(turn, executor);
  return executor;
}
