/** The steps that turn a spec into a running command. */
import type { LimitFunction } from "p-limit";
import { err, isRunnable, ok, type ContainerSpec, type Environment, type Result } from "@mesolite/base";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import type { Fetcher } from "../../fetcher/fetcher.ts";
import { type Isolator, planLaunch } from "../../isolators/isolator.ts";
import type { LogRotation } from "../../logs/log-rotation.ts";
import type { TaskLogs } from "../../logs/task-logs.ts";
import type { LaunchProgress } from "../../containerizer.ts";
import { addLine } from "../../sandbox/add-line.ts";
import { createSandbox, openLogs, type Sandbox } from "../../sandbox/create-sandbox.ts";
import { guardNestedSandboxes } from "../../sandbox/guard-nested-sandboxes.ts";
import { parentSandbox } from "../../sandbox/shared-volumes.ts";
import { onTerminal } from "../on-terminal.ts";
import { linkTask } from "../../sandbox/task-link.ts";
import { applyPlan } from "../apply-plan.ts";
import { isSupervisor, killMembers } from "../container-processes.ts";
import type { ContainerFiles } from "../container-files.ts";
import { grantAccess } from "../grant-access.ts";
import { environmentText, type LaunchScript, launchScript, unrunnable } from "../launch-script.ts";
import type { PrivateView } from "../private-view.ts";
import type { ProcessContainer } from "./process-container.ts";
import { findRunningWith } from "../process-table.ts";
import type { ScriptRunner } from "../script-runner.ts";
import { cannotSwitchNote, type SystemUser, taskUser } from "../../sandbox/system-user.ts";

export interface LaunchDependencies {
  readonly files: ContainerFiles;
  readonly runner: ScriptRunner;
  readonly fetcher: Fetcher;
  readonly logs: TaskLogs;
  readonly cgroups: Cgroups | undefined;
  readonly isolators: readonly Isolator[];
  /** Whether `--switch_user` is set and this process is allowed to switch users. */
  readonly switchUser: boolean;
  readonly outlivingCgroups: readonly string[];
  /** Returns undefined if the agent cannot create namespaces. */
  readonly viewOf: (spec: ContainerSpec) => PrivateView | undefined;
  /**
   * Limits how many launches run concurrently, excluding their fetch step. Without the limit, the first of a thousand tasks would
   * not start until the sandboxes of all the others had been created.
   */
  readonly limitConcurrency: LimitFunction;
}

const killedBefore = "the container was killed before it started";

/**
 * The timeout after which the launch helper is assumed to be stuck, for example on a host that cannot fork. It expires only if
 * the helper starts no script at all for this long, so a launch does not time out merely because it is queued behind others.
 */
const helperTimeoutMs = 60_000;

/** @returns ok once the supervisor is running, or an error message if the command did not start and never will */
export async function launchProcess(
  spec: ContainerSpec,
  container: ProcessContainer,
  cancel: AbortSignal,
  dependencies: LaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<void>> {
  const { limitConcurrency } = dependencies;
  if (spec.uris.length === 0) {
    return limitConcurrency(async () => {
      const prepared = await prepareLaunch(spec, container, cancel, dependencies, progress);
      return prepared.ok ? start(spec, prepared.value, container, cancel, dependencies, progress) : prepared;
    });
  }
  const prepared = await limitConcurrency(() => prepareLaunch(spec, container, cancel, dependencies, progress));
  if (!prepared.ok) return prepared;
  const { sandbox, user } = prepared.value;
  await openLogs(sandbox, user);
  const fetched = await dependencies.fetcher.fetch({
    containerId: spec.containerId,
    uris: spec.uris,
    sandbox,
    user,
    signal: cancel,
    onUri: (uri) => progress({ kind: "fetching", uri }),
    onBytes: (bytes, totalBytes) => progress({ kind: "received", bytes, totalBytes }),
  });
  if (!fetched.ok) return fetched;
  return limitConcurrency(() => start(spec, prepared.value, container, cancel, dependencies, progress));
}

interface PreparedLaunch {
  readonly sandbox: Sandbox;
  readonly user: SystemUser | undefined;
  /** Null if the command writes directly to its log files. */
  readonly rotation: LogRotation | null;
}

/** Prepares everything that the command needs at its start, except fetched files. */
async function prepareLaunch(
  spec: ContainerSpec,
  container: ProcessContainer,
  cancel: AbortSignal,
  { files, logs, cgroups, isolators, switchUser, viewOf }: LaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<PreparedLaunch>> {
  const { command, containerId, parent } = spec;
  if (cancel.aborted) return err(killedBefore);
  if (command.kind === "image")
    return err("no command is specified, and the container has no image that provides a default command");
  const { environment, secretVariables, linux } = spec;
  if (linux && command.kind === "none")
    return err("Linux settings cannot be applied to this container, because it runs no command and only holds nested containers");
  const rotation = logs.rotationOf(spec);
  if (!rotation.ok) return rotation;
  const found = await taskUser(spec.user, switchUser);
  if (!found.ok) return found;
  const problem = isRunnable(command) && unrunnable({ command, environment, secretVariables, user: found.value });
  if (problem) return err(problem);

  if (linux?.isConfined && parent !== undefined) {
    const guarded = guardNestedSandboxes(parentSandbox(spec.sandboxDir));
    if (!guarded.ok) return guarded;
  }
  files.create(containerId, parent);
  const sandbox = await createSandbox(spec.sandboxDir, found.value);
  const granted = await grantAccess(spec, found.value, cancel);
  if (!granted.ok) return cancel.aborted ? err(killedBefore) : granted;
  const user = granted.value;
  container.user = user;
  // A container that was launched through the agent API needs no `tasks/<task id>` link. Its task id equals its container id.
  if (parent !== undefined && spec.taskId !== containerId) await linkTask(spec.sandboxDir, spec.taskId);
  const note = await cannotSwitchNote(spec.user);
  for (const line of [...(note === undefined ? [] : [note]), ...rotation.value.warnings]) {
    await openLogs(sandbox, user);
    addLine(spec.sandboxDir, line);
  }
  if (parent !== undefined) cgroups?.nest(containerId, parent);
  cgroups?.create(containerId);
  const plan = await planLaunch(isolators, { spec, sandbox, user, signal: cancel, progress });
  const applied = plan.ok ? applyPlan(plan.value, spec, cgroups) : plan;
  if (!applied.ok) return applied;
  // Root could undo the mounts, and its tasks, such as backups, may need the whole machine.
  const view = linux?.isConfined && user && viewOf(spec);
  const env = { ...(linux?.hasPrivateTmp && { HOME: spec.sandboxDir }), ...applied.value?.env };
  container.plan = view ? { mounts: [], namespaces: {}, addresses: [], ...applied.value, env, view } : applied.value;
  if (container.plan) {
    const invalid =
      isRunnable(command) && unrunnable({ command, environment: environmentOf(spec, container), secretVariables, user });
    if (invalid) return err(invalid);
    files.writePlan(containerId, container.launch, container.plan);
  }
  return ok({ sandbox, user, rotation: rotation.value.value });
}

function environmentOf({ environment }: ContainerSpec, { plan }: ProcessContainer): Environment {
  return plan ? { ...plan.env, ...environment } : environment;
}

async function start(
  spec: ContainerSpec,
  { sandbox, user, rotation }: PreparedLaunch,
  container: ProcessContainer,
  cancel: AbortSignal,
  dependencies: LaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<void>> {
  if (cancel.aborted) return err(killedBefore);
  const { files, logs, cgroups } = dependencies;
  const { command, containerId, secretVariables, terminal } = spec;
  const environment = environmentOf(spec, container);
  progress({ kind: "starting" });
  if (!isRunnable(command)) {
    files.hold(containerId, container.launch);
    container.phase = "running";
    container.cancel = undefined;
    return ok(undefined);
  }
  await openLogs(sandbox, user); // Open the logs again after the fetch, which may have replaced the log files with symlinks.
  if (rotation) await logs.add(spec, user, rotation);
  const script: LaunchScript = {
    containerId,
    launch: container.launch,
    recordFile: files.recordFile(containerId, container.launch),
    eventPipe: dependencies.runner.eventPipe,
    ...(rotation ? { logPipes: logs.pipesOf(containerId) } : { stdout: sandbox.stdout, stderr: sandbox.stderr }),
    joins: cgroups?.joins(containerId) ?? [],
    readOnly: container.readOnly,
    linux: container.linux,
    plan: container.plan,
    outlivingCgroups: dependencies.outlivingCgroups,
    inputFile: terminal && files.inputFile(containerId),
    ...(terminal ? onTerminal({ command, environment, secretVariables }, terminal) : { command, environment }),
    secretVariables,
    cwd: spec.sandboxDir,
    user,
  };
  const environmentFile = secretVariables && files.writeEnvironment(containerId, container.launch, environmentText(script));
  const text = launchScript({ ...script, environmentFile });
  return startSupervisor(container, files.writeScript(containerId, container.launch, text), cancel, dependencies);
}

async function startSupervisor(
  container: ProcessContainer,
  scriptFile: string,
  cancel: AbortSignal,
  dependencies: LaunchDependencies,
): Promise<Result<void>> {
  const { runner } = dependencies;
  const key = `${container.containerId} ${container.launch}`;
  const reported = new Promise<"started" | "failed">((resolve) => (container.onLaunchResult = resolve));
  runner.runSupervisor(key, scriptFile);
  const watch = watchSupervisor(container, dependencies);
  try {
    return await outcomeOf(Promise.race([reported, watch.lost]), key, container, cancel, dependencies);
  } finally {
    watch.stop();
  }
}

async function outcomeOf(
  onLaunchResult: Promise<"started" | "failed">,
  key: string,
  container: ProcessContainer,
  cancel: AbortSignal,
  { files, runner }: LaunchDependencies,
): Promise<Result<void>> {
  const outcome = await firstOf(onLaunchResult, cancel, runner);
  if (outcome === "started") return ok(undefined);
  if (outcome === "failed") return err(failureText(container, files));
  if (files.claimVoid(container.containerId, container.launch)) {
    runner.forgetSupervisor(key);
    return err(
      outcome === "timeout" ? `could not start a process for the container within ${helperTimeoutMs / 1000} s` : killedBefore,
    );
  }
  return (await onLaunchResult) === "started" ? ok(undefined) : err(failureText(container, files));
}

/** The poll interval for a supervisor that has not reported yet. */
const pollIntervalMs = 1000;

/**
 * Detects a supervisor that was killed after it claimed the launch, and that will therefore never report to the agent. The
 * supervisor must be missing in two consecutive polls, because its last message may still be in transit. Any processes that it
 * started are then killed, and `lost` resolves. Calling `stop` ends the polling.
 */
function watchSupervisor(
  { containerId, launch }: ProcessContainer,
  { files, cgroups }: LaunchDependencies,
): { readonly lost: Promise<"failed">; readonly stop: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const lost = new Promise<"failed">((resolve) => {
    let losses = 0;
    let emptyPolls = 0;
    const poll = (): void => {
      try {
        const record = files.readRecord(containerId, launch);
        const claimed = record?.kind === "started" ? { containerId, pid: record.pid } : undefined;
        losses = claimed && !isSupervisor(claimed) ? losses + 1 : 0;
        // On a full disk the supervisor creates the record, fails to write its pid, and exits.
        emptyPolls = record?.kind === "claimed" ? emptyPolls + 1 : 0;
        if (emptyPolls >= 2) {
          const failIfGone = (pids: readonly number[]): void => {
            if (pids.length === 0 && files.readRecord(containerId, launch)?.kind === "claimed") resolve("failed");
          };
          findRunningWith(files.scriptFile(containerId, launch))
            .then(failIfGone)
            .catch(() => {});
        }
        if (claimed && losses === 2) {
          clearInterval(timer);
          const fail = (): void => resolve("failed");
          void killMembers(claimed, cgroups).then(fail, fail);
        }
      } catch {
        losses = 0; // The state cannot be determined right now.
      }
    };
    timer = setInterval(poll, pollIntervalMs).unref();
  });
  return { lost, stop: () => clearInterval(timer) };
}

/** Describes the supervisor's setup steps, keyed by the word that it records when one fails. */
const steps: Readonly<Record<string, string>> = {
  mount: "set up the container's mounts and namespaces",
  settings: "set the container's capabilities and resource limits",
};

function failureText(container: ProcessContainer, files: ContainerFiles): string {
  const record = files.readRecord(container.containerId, container.launch);
  if (record?.kind === "failed") {
    const [, step = ""] = /(\w+)$/.exec(record.what) ?? [];
    return `could not ${steps[step] ?? "join the container's cgroups"}: ${record.what}`;
  }
  if (record?.kind === "claimed") return "could not record the launch: the disk of the agent's runtime directory may be full";
  return "the container exited before its command started; see stderr in the sandbox";
}

/** Resolves with the supervisor's report, unless the launch is cancelled or times out first. */
async function firstOf<T>(
  onLaunchResult: Promise<T>,
  cancel: AbortSignal,
  runner: ScriptRunner,
): Promise<T | "cancelled" | "timeout"> {
  let stop = (): void => {};
  const aborted = new Promise<"cancelled" | "timeout">((resolve) => {
    const onCancel = (): void => resolve("cancelled");
    const poll = (): void => {
      if (runner.silentMs >= helperTimeoutMs) resolve("timeout");
    };
    const timer = setInterval(poll, helperTimeoutMs).unref();
    cancel.addEventListener("abort", onCancel, { once: true });
    if (cancel.aborted) onCancel();
    stop = () => {
      clearInterval(timer);
      cancel.removeEventListener("abort", onCancel);
    };
  });
  try {
    return await Promise.race([onLaunchResult, aborted]);
  } finally {
    stop();
  }
}
