/** The steps from a spec to a running command. */
import type { LimitFunction } from "p-limit";
import { err, isRunnable, ok, type ContainerSpec, type Environment, type Result } from "@mesolite/base";
import type { Cgroups } from "../cgroup/cgroups.ts";
import type { Fetcher } from "../fetcher/fetcher.ts";
import { type Isolator, planLaunch } from "../isolators/isolator.ts";
import type { LogRotation } from "../logs/log-rotation.ts";
import type { TaskLogs } from "../logs/task-logs.ts";
import type { LaunchProgress } from "../port.ts";
import { addLine } from "../sandbox/add-line.ts";
import { createSandbox, openLogs, type Sandbox } from "../sandbox/create-sandbox.ts";
import { onTerminal } from "../sessions/on-terminal.ts";
import { linkTask } from "../sandbox/task-link.ts";
import { applyPlan } from "./apply-plan.ts";
import { isSupervisor, killMembers } from "./container-processes.ts";
import type { ContainerFiles } from "./container-files.ts";
import { grantAccess } from "./grant-access.ts";
import { environmentText, type LaunchScript, launchScript, unrunnable } from "./launch-script.ts";
import type { ProcessContainer } from "./process-container.ts";
import { findRunningWith } from "./process-table.ts";
import type { ScriptRunner } from "./script-runner.ts";
import { staysNote, type SystemUser, taskUser } from "./system-user.ts";

export interface LaunchDependencies {
  readonly files: ContainerFiles;
  readonly runner: ScriptRunner;
  readonly fetcher: Fetcher;
  readonly logs: TaskLogs;
  readonly cgroups: Cgroups | undefined;
  readonly isolators: readonly Isolator[];
  /** `--switch_user`, and this process may. */
  readonly switchUser: boolean;
  readonly outlivingCgroups: readonly string[];
  /** Work on launches goes through it, but for fetching: the first of a thousand tasks must not wait for the last one's sandbox. */
  readonly inTurn: LimitFunction;
}

const killedBefore = "the container was killed before it started";

/** A helper that starts nothing for so long never will: a machine that can't fork. A queue before this launch is no reason to give up. */
const helperTimeoutMs = 60_000;

/** @returns ok when the supervisor runs; an error sentence when the command did not start and never will */
export async function launchProcess(
  spec: ContainerSpec,
  container: ProcessContainer,
  cancel: AbortSignal,
  parts: LaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<void>> {
  const { inTurn } = parts;
  if (spec.uris.length === 0) {
    return inTurn(async () => {
      const place = await makePlace(spec, container, cancel, parts);
      return place.ok ? start(spec, place.value, container, cancel, parts, progress) : place;
    });
  }
  const place = await inTurn(() => makePlace(spec, container, cancel, parts));
  if (!place.ok) return place;
  const { sandbox, user } = place.value;
  await openLogs(sandbox, user);
  const fetched = await parts.fetcher.fetch({
    containerId: spec.containerId,
    uris: spec.uris,
    sandbox,
    user,
    signal: cancel,
    onUri: (uri) => progress({ kind: "fetching", uri }),
  });
  if (!fetched.ok) return fetched;
  return inTurn(() => start(spec, place.value, container, cancel, parts, progress));
}

interface Place {
  readonly sandbox: Sandbox;
  readonly user: SystemUser | undefined;
  /** Null: the command writes directly to its files. */
  readonly rotation: LogRotation | null;
}

/** All that the command finds when it starts, but for what is fetched. */
async function makePlace(
  spec: ContainerSpec,
  container: ProcessContainer,
  cancel: AbortSignal,
  { files, logs, cgroups, isolators, switchUser }: LaunchDependencies,
): Promise<Result<Place>> {
  const { command, containerId, parent } = spec;
  if (cancel.aborted) return err(killedBefore);
  if (command.kind === "image") return err("no command is specified, and the container has no image to take one from");
  const { environment, secretVariables, linux } = spec;
  if (linux && command.kind === "none")
    return err("Linux settings require a container that runs a command, but this one only holds nested containers");
  const rotation = logs.rotationOf(spec);
  if (!rotation.ok) return rotation;
  const found = await taskUser(spec.user, switchUser);
  if (!found.ok) return found;
  const refused = isRunnable(command) && unrunnable({ command, environment, secretVariables, user: found.value });
  if (refused) return err(refused);

  files.create(containerId, parent);
  const sandbox = await createSandbox(spec.sandboxDir, found.value);
  const granted = await grantAccess(spec, found.value, cancel);
  if (!granted.ok) return cancel.aborted ? err(killedBefore) : granted;
  const user = granted.value;
  container.user = user;
  // What an operator's call has nested has its own id there, and nobody looks for it.
  if (parent !== undefined && spec.taskId !== containerId) await linkTask(spec.sandboxDir, spec.taskId);
  const note = await staysNote(spec.user);
  for (const line of [...(note === undefined ? [] : [note]), ...rotation.value.warnings]) {
    await openLogs(sandbox, user);
    addLine(spec.sandboxDir, line);
  }
  if (parent !== undefined) cgroups?.nest(containerId, parent);
  cgroups?.create(containerId);
  const plan = await planLaunch(isolators, { spec, sandbox, user, signal: cancel });
  const applied = plan.ok ? applyPlan(plan.value, spec, cgroups) : plan;
  if (!applied.ok) return applied;
  container.plan = applied.value;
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
  { sandbox, user, rotation }: Place,
  container: ProcessContainer,
  cancel: AbortSignal,
  parts: LaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<void>> {
  if (cancel.aborted) return err(killedBefore);
  const { files, logs, cgroups } = parts;
  const { command, containerId, secretVariables, terminal } = spec;
  const environment = environmentOf(spec, container);
  progress({ kind: "starting" });
  if (!isRunnable(command)) {
    files.hold(containerId, container.launch);
    container.phase = "running";
    container.cancel = undefined;
    return ok(undefined);
  }
  await openLogs(sandbox, user); // Also after a fetch, which may have put links in their place.
  if (rotation) await logs.add(spec, user, rotation);
  const script: LaunchScript = {
    containerId,
    launch: container.launch,
    recordFile: files.recordFile(containerId, container.launch),
    eventPipe: parts.runner.eventPipe,
    ...(rotation ? { logPipes: logs.pipesOf(containerId) } : { stdout: sandbox.stdout, stderr: sandbox.stderr }),
    joins: cgroups?.joins(containerId) ?? [],
    readOnly: container.readOnly,
    linux: container.linux,
    plan: container.plan,
    outlivingCgroups: parts.outlivingCgroups,
    inputFile: terminal && files.inputFile(containerId),
    ...(terminal ? onTerminal({ command, environment, secretVariables }, terminal) : { command, environment }),
    secretVariables,
    cwd: spec.sandboxDir,
    user,
  };
  const environmentFile = secretVariables && files.writeEnvironment(containerId, container.launch, environmentText(script));
  const text = launchScript({ ...script, environmentFile });
  return startSupervisor(container, files.writeScript(containerId, container.launch, text), cancel, parts);
}

async function startSupervisor(
  container: ProcessContainer,
  scriptFile: string,
  cancel: AbortSignal,
  parts: LaunchDependencies,
): Promise<Result<void>> {
  const { runner } = parts;
  const key = `${container.containerId} ${container.launch}`;
  const told = new Promise<"started" | "failed">((resolve) => (container.heard = resolve));
  runner.runSupervisor(key, scriptFile);
  const watch = watchSupervisor(container, parts);
  try {
    return await outcomeOf(Promise.race([told, watch.lost]), key, container, cancel, parts);
  } finally {
    watch.stop();
  }
}

async function outcomeOf(
  heard: Promise<"started" | "failed">,
  key: string,
  container: ProcessContainer,
  cancel: AbortSignal,
  { files, runner }: LaunchDependencies,
): Promise<Result<void>> {
  const word = await firstOf(heard, cancel, runner);
  if (word === "started") return ok(undefined);
  if (word === "failed") return err(failureText(container, files));
  if (files.claimVoid(container.containerId, container.launch)) {
    runner.forgetSupervisor(key);
    return err(
      word === "timeout" ? `could not start a process for the container within ${helperTimeoutMs / 1000} s` : killedBefore,
    );
  }
  return (await heard) === "started" ? ok(undefined) : err(failureText(container, files));
}

/** Between two looks at a supervisor that has not told anything. */
const lookMs = 1000;

/**
 * A supervisor that was killed after it claimed the launch says nothing any more. Two looks, for its last word may be on its way.
 * What it may have started by then is killed. `stop` before `lost` is settled leaves it pending.
 */
function watchSupervisor(
  { containerId, launch }: ProcessContainer,
  { files, cgroups }: LaunchDependencies,
): { readonly lost: Promise<"failed">; readonly stop: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const lost = new Promise<"failed">((resolve) => {
    let losses = 0;
    let emptyLooks = 0;
    const look = (): void => {
      try {
        const record = files.readRecord(containerId, launch);
        const claimed = record?.kind === "started" ? { containerId, pid: record.pid } : undefined;
        losses = claimed && !isSupervisor(claimed) ? losses + 1 : 0;
        // On a full disk the supervisor creates the record, fails to write its pid, and exits.
        emptyLooks = record?.kind === "claimed" ? emptyLooks + 1 : 0;
        if (emptyLooks >= 2) {
          const failIfGone = (pids: readonly number[]): void => {
            if (pids.length === 0 && files.readRecord(containerId, launch)?.kind === "claimed") resolve("failed");
          };
          findRunningWith(files.scriptFile(containerId, launch))
            .then(failIfGone)
            .catch(() => {});
        }
        if (claimed && losses === 2) {
          clearInterval(timer);
          const tell = (): void => resolve("failed");
          void killMembers(claimed, cgroups).then(tell, tell);
        }
      } catch {
        losses = 0; // Nothing can be told at the moment.
      }
    };
    timer = setInterval(look, lookMs).unref();
  });
  return { lost, stop: () => clearInterval(timer) };
}

/** What a supervisor does before the command, by the word that it leaves when it can't. */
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

/** What the supervisor says, or that the launch should be given up. */
async function firstOf<T>(heard: Promise<T>, cancel: AbortSignal, runner: ScriptRunner): Promise<T | "cancelled" | "timeout"> {
  let stop = (): void => {};
  const givenUp = new Promise<"cancelled" | "timeout">((resolve) => {
    const onCancel = (): void => resolve("cancelled");
    const look = (): void => {
      if (runner.silentMs >= helperTimeoutMs) resolve("timeout");
    };
    const timer = setInterval(look, helperTimeoutMs).unref();
    cancel.addEventListener("abort", onCancel, { once: true });
    if (cancel.aborted) onCancel();
    stop = () => {
      clearInterval(timer);
      cancel.removeEventListener("abort", onCancel);
    };
  });
  try {
    return await Promise.race([heard, givenUp]);
  } finally {
    stop();
  }
}
