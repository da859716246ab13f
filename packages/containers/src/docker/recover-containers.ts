/** After an agent restart, matches the containers that the agent has checkpointed with those of the Docker Engine. */
import type { ContainerSpec, RecoveredContainer } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { addLine } from "../sandbox/add-line.ts";
import { sandboxUser } from "../sandbox/system-user.ts";
import { type DockerContainer, generatedHostNameIn, newDockerContainer, updateFromInspect } from "./docker-container.ts";
import { memoryLimitationOf, signalContainer, exitOf } from "./docker-exit.ts";
import type { DockerLaunchDependencies } from "./docker-launch.ts";
import { classifyMissing, inspect, type KnownContainer, listMesosContainers, removeIfNotStarted } from "./docker-recovery.ts";
import type { RemoveLater } from "./remove-later.ts";
import { releaseSubPaths } from "./sub-path-mounts.ts";

export interface RecoveryDependencies extends DockerLaunchDependencies {
  /** Recovered containers are added here. */
  readonly containers: Map<string, DockerContainer>;
  readonly removeLater: RemoveLater;
  /** `--docker_kill_orphans` */
  readonly killOrphans: boolean;
  /** Resumes supervising a running container. */
  readonly adopt: (spec: ContainerSpec, container: DockerContainer) => Promise<void>;
  /** Removes the state that the agent and the isolators keep for a container. */
  readonly release: (containerId: string) => Promise<void>;
  readonly log: (message: string) => void;
}

/** @throws EngineError if the engine does not respond */
export async function recoverContainers(
  specs: readonly ContainerSpec[],
  parts: RecoveryDependencies,
): Promise<ReadonlyMap<string, RecoveredContainer>> {
  for (const id of parts.files.list()) await releaseSubPaths(parts.files.subPathDirectory(id));
  const known = await listMesosContainers(parts.engine, parts.settings.ownerTag);
  parts.attachments.recover(specs);
  await parts.layers.recover((containerId) => known.get(containerId)?.inspected.State.Running);
  const wanted = new Set(specs.map((spec) => spec.containerId));
  const recovered = new Map<string, RecoveredContainer>();
  // Parents come first, because nested containers refer to them.
  for (const spec of specs.toSorted((a, b) => Number(a.parent !== undefined) - Number(b.parent !== undefined)))
    recovered.set(spec.containerId, await recoverOne(spec, known.get(spec.containerId), parts));
  for (const one of known.values()) if (!wanted.has(one.containerId)) await removeOrphan(one, parts);
  for (const id of parts.files.list()) if (!wanted.has(id)) await parts.release(id);
  return recovered;
}

async function recoverOne(
  spec: ContainerSpec,
  known: KnownContainer | undefined,
  parts: RecoveryDependencies,
): Promise<RecoveredContainer> {
  const { engine, files, containers } = parts;
  if (!known) return { kind: classifyMissing(spec, files) };
  const container = newDockerContainer(spec, spec.parent === undefined ? undefined : containers.get(spec.parent), known.name);
  container.plannedAddresses = files.readAddresses(spec.containerId);
  updateFromInspect(container, known.inspected);
  files.create(spec.containerId);
  const { Running, Status } = known.inspected.State;
  if (!Running && Status === "created" && (await removeIfNotStarted(engine, known))) return { kind: "neverStarted" };
  const wasRunning = Running || Status === "restarting";
  // Inspect the container again if it was not listed as running. A start request from the previous agent process may have taken
  // effect since the list was made.
  const inspected = wasRunning ? known.inspected : await inspect(engine, container.name);
  if (!inspected) return { kind: "gone" };
  await adoptOutput(spec, container, parts);
  containers.set(spec.containerId, container);
  const name = generatedHostNameIn(inspected, spec.containerId);
  if (wasRunning || inspected.State.Running) {
    updateFromInspect(container, inspected);
    await parts.layers.track(spec, container.pid, container.imageId);
    await parts.adopt(spec, container);
    parts.attachments.started(spec.containerId);
    if (files.isUnfinished(spec.containerId)) {
      addLine(
        spec.sandboxDir,
        "The container is killed, because a restart of the agent interrupted its commands after the start",
      );
      // The container may have exited since.
      await signalContainer(engine, container.engineId, "SIGKILL").catch(() => undefined);
    }
    const network = parts.attachments.networkOf(spec.containerId);
    return {
      kind: "running",
      ...(inspected.State.Pid > 0 && { pid: inspected.State.Pid }),
      ...(network && { network }),
      ...name,
    };
  }
  container.phase = "ended";
  await parts.launching.logs.flush(spec.containerId);
  const limitation = memoryLimitationOf(inspected);
  return { kind: "exited", exit: await exitOf(engine, inspected), ...(limitation && { limitation }), ...name };
}

/** Makes the log writer copy the output of a container that an earlier release or Apache Mesos started. */
async function adoptOutput(spec: ContainerSpec, container: DockerContainer, parts: RecoveryDependencies): Promise<void> {
  const { containerId, sandboxDir } = spec;
  const { engineId, isTerminal, isHolder } = container;
  const { logs } = parts.launching;
  if (isHolder || logs.has(containerId)) return;
  try {
    const user = await sandboxUser(spec.user, parts.switchUser);
    // The agent that started this container did not validate the task's log rotation variables. If they are invalid, fall back to
    // this agent's default rotation settings.
    const rotation = [spec, { ...spec, environment: {} }].map((one) => logs.rotationOf(one)).find((one) => one.ok);
    const copied = parts.files.copiedByEarlierRelease(containerId, sandboxDir);
    const source = { socketPath: parts.socketPath, container: engineId, isTerminal, isAdopted: true, copied };
    await logs.add(spec, user.ok ? user.value : undefined, rotation?.value.value ?? null, source);
    void logs.open(containerId);
  } catch (error) {
    parts.log(`cannot copy the output of container ${containerId} into its sandbox: ${errorMessage(error)}`);
  }
}

async function removeOrphan({ containerId, name, inspected }: KnownContainer, parts: RecoveryDependencies): Promise<void> {
  if (inspected.State.Running) {
    if (!parts.killOrphans) return;
    parts.log(`Docker container ${name} is unknown to this agent; killing it (--docker_kill_orphans)`);
    await signalContainer(parts.engine, name, "SIGKILL").catch(async (error: unknown) => {
      // The agent must not offer a persistent volume that the orphan still writes to.
      const hasVolume = JSON.stringify(inspected.HostConfig).includes("/volumes/roles/");
      if (hasVolume && (await inspect(parts.engine, name))?.State.Running) throw error;
    });
  }
  await parts.release(containerId);
  const endedMs = inspected.State.Running ? Date.now() : Date.parse(inspected.State.FinishedAt);
  await parts.removeLater.add(name, Number.isFinite(endedMs) && endedMs > 0 ? endedMs : Date.now());
}
