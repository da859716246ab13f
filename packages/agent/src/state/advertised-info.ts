import {
  addResources,
  failedPartAttributes,
  gpuModelAttributeName,
  hasMarker,
  isPersistentVolume,
  type Resources,
  scalarTotal,
  subtractResources,
  unclaimedVolumesAttributeName,
} from "@mesolite/resources";
import type { AgentInfo, Attribute } from "@mesolite/wire";
import type { AgentState } from "./agent-state.ts";

type Sources = Pick<AgentState, "config" | "configuredInfo" | "kept" | "unclaimedVolumes" | "isDockerFailing">;

/** Keeps the agent's offers small. Further volumes are listed when these have been claimed. */
const maxListedVolumes = 200;

/**
 * Returns the agent info to register with. A master rejects an agent whose resources do not cover its reservations, and only a
 * registered agent can release them. A machine that has shrunk therefore advertises the difference until it is unreserved.
 */
export function advertisedInfo(sources: Sources): AgentInfo {
  const { unclaimedVolumes, isDockerFailing } = sources;
  const info = withReservedGpus(sources);
  const lacking = overcommitted({ ...sources, configuredInfo: info });
  const amounts = lacking.map(({ name, scalar }) => (scalar ? `${name}:${scalar.value}` : name));
  const [model, ...otherModels] = new Set(sources.config.gpus?.map(({ name }) => name));
  const added = [
    ...listAttribute(gpuModelAttributeName, model && otherModels.length === 0 ? [model] : []),
    ...listAttribute("mesolite_overcommitted", amounts),
    ...listAttribute(unclaimedVolumesAttributeName, unclaimedVolumes.slice(0, maxListedVolumes)),
    ...(isDockerFailing ? [failedPartAttributes.docker] : []),
  ];
  if (added.length === 0) return info;
  return { ...info, resources: addResources(info.resources ?? [], lacking), attributes: [...(info.attributes ?? []), ...added] };
}

/** Reservations outlast a failure of the GPUs, under every reconfiguration policy. */
function withReservedGpus({ configuredInfo: info, kept }: Sources): AgentInfo {
  if (!hasMarker(info, failedPartAttributes.gpus)) return info;
  const reserved = kept.resources
    .filter(({ name }) => name === "gpus")
    .map(({ reservations: [first] = [], ...plain }) => (first?.type === "STATIC" ? { ...plain, reservations: [first] } : plain));
  return { ...info, resources: addResources(info.resources ?? [], reserved) };
}

function listAttribute(name: string, items: readonly string[]): readonly Attribute[] {
  return items.length === 0 ? [] : [{ name, type: "TEXT", text: { value: items.join(";") } }];
}

/** Static reservations and additional disks are left out, because they disappear only if the operator removes them. */
function overcommitted({ config, configuredInfo, kept }: Sources): Resources {
  if (config.reconfigurationPolicy !== "any") return [];
  const reserved = kept.resources
    .filter(({ disk, reservations }) => !disk?.source && reservations?.[0]?.type !== "STATIC")
    .map(({ disk: _disk, reservations: _reservations, shared: _shared, ...plain }) => plain);
  return subtractResources(addResources([], reserved), configuredInfo.resources ?? []);
}

/** Returns the volume directories, as ROLE/ID, that belong to no volume and are not about to be deleted. */
export function withoutClaimed(directories: readonly string[], { resources, steps }: AgentState["kept"]): readonly string[] {
  const ids = new Set(resources.filter(isPersistentVolume).map(({ disk }) => disk?.persistence?.id));
  return directories.filter((name) => !ids.has(name.split("/")[1]) && !steps.some(({ path }) => path.endsWith(`/${name}`)));
}

/** A kernel update changes the memory by a few MiB, which the share that the agent leaves to the system absorbs. */
const memoryTolerance = 1.05;

/**
 * Returns why new tasks do not fit into the memory of a machine that has shrunk. Too few CPUs only slow tasks down, and too little
 * disk matters only when it is used, so neither keeps an app from its data.
 */
export function memoryProblem({ info, configuredInfo, frameworks }: AgentState, wanted: Resources): string | undefined {
  const memOf = (resources: Resources = []): number => scalarTotal(resources, "mem") ?? 0;
  const totalMiB = memOf(configuredInfo.resources);
  if (memOf(info.resources) <= totalMiB) return undefined;
  let usedMiB = 0;
  for (const { runs, executors } of frameworks.values()) {
    for (const run of runs.values()) if (run.phase !== "ended") usedMiB += memOf(run.task.info.resources);
    for (const executor of executors.values()) if (executor.phase !== "ended") usedMiB += memOf(executor.info.resources);
  }
  if (usedMiB + memOf(wanted) <= totalMiB * memoryTolerance) return undefined;
  return `the task needs ${memOf(wanted)} MiB of memory, but the machine now has only ${totalMiB} MiB for tasks, of which ${usedMiB} MiB are in use. Lower the task's mem, or add memory to the machine`;
}
