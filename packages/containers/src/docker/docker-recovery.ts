/** Finds the containers that exist in the engine after an agent restart. */
import type { ContainerSpec } from "@mesolite/base";
import { existsSync } from "node:fs";
import { parseContainerName } from "./container-name.ts";
import { ownerLabel } from "./create-body.ts";
import type { DockerFiles } from "./docker-files.ts";
import { type Engine, EngineError, type InspectResponse } from "./engine.ts";

interface ListEntry {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Labels: Readonly<Record<string, string>>;
}

export interface KnownContainer {
  readonly containerId: string;
  readonly name: string;
  readonly inspected: InspectResponse;
}

/**
 * Lists the containers with Mesos-style names, except those that are labelled as belonging to another agent on this host.
 * Containers without an owner label are included: they were started by the Apache Mesos agent that this agent replaces.
 */
export async function listMesosContainers(engine: Engine, ownerTag: string): Promise<ReadonlyMap<string, KnownContainer>> {
  const filters = JSON.stringify({ name: ["mesos-"] });
  const entries = await engine.call<readonly ListEntry[]>({
    method: "GET",
    path: "/containers/json",
    query: { all: "1", filters },
  });
  const found = new Map<string, KnownContainer>();
  for (const entry of entries) {
    const name = entry.Names.find((one) => parseContainerName(one));
    const parsed = name === undefined ? undefined : parseContainerName(name);
    if (name === undefined || !parsed || parsed.isExecutor || (entry.Labels[ownerLabel] ?? ownerTag) !== ownerTag) continue;
    const inspected = await inspect(engine, entry.Id);
    if (inspected) found.set(parsed.containerId, { containerId: parsed.containerId, name: name.replace(/^\//, ""), inspected });
  }
  return found;
}

/** Returns undefined if the container does not exist. */
export async function inspect(engine: Engine, container: string, signal?: AbortSignal): Promise<InspectResponse | undefined> {
  try {
    const call = { method: "GET", path: `/containers/${container}/json`, ...(signal && { signal }) } as const;
    const inspected = await engine.call<Partial<InspectResponse> | undefined>(call);
    if (!inspected?.State || !inspected.Config || !inspected.HostConfig || !inspected.NetworkSettings)
      throw new EngineError("the Docker Engine's inspect response does not contain the container's state", undefined);
    // Unlike Docker, Podman can report a paused container as not running.
    const Running = inspected.State.Running || inspected.State.Status === "paused";
    return { ...inspected, State: { ...inspected.State, Running } } as InspectResponse;
  } catch (error) {
    if (error instanceof EngineError && error.status === 404) return undefined;
    throw error;
  }
}

/** Determines what happened to a container that the engine does not have. */
export function classifyMissing(spec: ContainerSpec, files: DockerFiles): "gone" | "neverStarted" {
  if (files.exists(spec.containerId)) return files.mayHaveStarted(spec.containerId) ? "gone" : "neverStarted";
  // A launch creates the container's runtime directory before its sandbox. A sandbox without a runtime directory therefore means
  // that the runtime state was lost, and the container may have run.
  return existsSync(spec.sandboxDir) ? "gone" : "neverStarted";
}

/**
 * Removes a container that was created but not started. The removal is not forced, because the previous agent's start request may
 * still be in flight. Returns false if the container has started.
 */
export async function removeIfNotStarted(engine: Engine, { name }: KnownContainer): Promise<boolean> {
  try {
    await engine.call({ method: "DELETE", path: `/containers/${name}`, query: { v: "1" } });
    return true;
  } catch (error) {
    if (error instanceof EngineError && error.status === 409) return false;
    throw error;
  }
}
