/** Finds the work directories of unmanaged agents. A stopped agent is found through its running containers. */
import { existsSync, lstatSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { CheckpointSummary } from "@mesolite/agent/checkpoint-summary";
import { err, errorMessage, type Result } from "@mesolite/base";
import { inspectStore, nodeDisk } from "@mesolite/coordination";
import { type AdoptionMark, adoptionMarkFile } from "@mesolite/service/adoption-mark";
import { bootId, dockerSocketOf, identityOf, layoutOf } from "@mesolite/member-server/parts";
import { environmentOf, jsonOf, linkOf, type LocalProcess, namesIn, ownerOf, supervisedBy, textOf } from "./local-processes.ts";
import type { FoundAgent, FoundDaemon, SurveyRequest, Values } from "./machine-survey.ts";

export interface LiveContainer {
  readonly containerId: string;
  readonly workDir: string;
  /** Absent for a Docker container. */
  readonly process?: LocalProcess;
  readonly isApache?: boolean;
  /** The flags that its agent must have had. */
  readonly flags: Values;
}

export interface Observed {
  readonly processes: readonly LocalProcess[];
  readonly daemons: readonly FoundDaemon[];
  readonly containers: readonly LiveContainer[];
}

const engineTimeoutMs = 15_000;

export async function liveContainers(request: SurveyRequest, processes: readonly LocalProcess[]): Promise<LiveContainer[]> {
  const { runningContainers } = await import("@mesolite/containers/running-containers");
  const listed = await runningContainers(dockerSocketOf(request.flags ?? {}), AbortSignal.timeout(engineTimeoutMs)).catch(
    () => [],
  );
  // An agent in a container or in another namespace may use the same engine.
  const isLocal = (workDir: string): boolean => {
    const holder = lockHolder(workDir);
    return existsSync(`${workDir}/meta`) && (holder === undefined || processes.some(({ pid }) => pid === holder));
  };
  const docker = listed
    .filter(({ workDir }) => isLocal(workDir))
    .map((one) => ({ ...one, flags: { containerizers: "mesos,docker" } }));
  return [...processes.flatMap(containerOf), ...docker].filter(({ workDir }) => !isManaged(request, workDir));
}

function containerOf(process: LocalProcess): LiveContainer[] {
  if (/^mesos-(default-)?executor$/.test(basename(process.argv[0] ?? ""))) {
    const [, workDir, containerId] =
      /^(.+)\/slaves\/.*\/runs\/([^/]+)$/.exec(environmentOf(process)["MESOS_DIRECTORY"] ?? "") ?? [];
    return workDir && containerId ? [{ containerId, workDir, process, isApache: true, flags: {} }] : [];
  }
  const supervised = supervisedBy(process);
  if (!supervised) return [];
  const { runtimeDir, containerId } = supervised;
  const file = `${runtimeDir}/containers/${containerId}/owner`;
  const [workDir] = textOf(file).split("\n");
  // Any user can start a process that looks like a supervisor of another user's agent.
  if (!workDir || ownerOf(file) !== process.uid || ![0, ownerOf(`${workDir}/meta`)].includes(process.uid)) return [];
  const cgroups_root = /^\d+:(?:memory)?:\/(.+?)\/[\da-f-]{36}(\/|$)/m.exec(textOf(`${process.dir}/cgroup`))?.[1];
  return [{ containerId, workDir, process, flags: { runtime_dir: runtimeDir, ...(cgroups_root && { cgroups_root }) } }];
}

export function isManaged({ layout }: SurveyRequest, workDir: string): boolean {
  const parent = layoutOf(dirname(workDir));
  const isOfMachine = parent.workDir("agent") === workDir && (parent.dir === layout.dir || existsSync(dirname(parent.machine)));
  const mark = jsonOf(adoptionMarkFile(`${workDir}/meta`)) as Partial<AdoptionMark> | undefined;
  return isOfMachine || (typeof mark?.machineDir === "string" && linkOf(layoutOf(mark.machineDir).workDir("agent")) === workDir);
}

/** Returns the pid of the agent that uses a work directory, or 0 if it has another PID namespace. */
function lockHolder(workDir: string): number | undefined {
  const [pid, started = "", , namespace] = textOf(`${workDir}/meta/lock`).trim().split(" ");
  const [boot, ticks] = started.split(":");
  if (boot !== bootId()) return undefined;
  if (namespace !== undefined && namespace !== linkOf("/proc/self/ns/pid")) return 0;
  return identityOf(Number(pid))?.split(" ")[1] === ticks ? Number(pid) : undefined;
}

export async function readCheckpoint(workDir: string): Promise<Result<CheckpointSummary>> {
  const { checkpointSummary } = await import("@mesolite/agent/checkpoint-summary");
  const dir = `${workDir}/meta`;
  const read = async () => {
    const isRegular = namesIn(dir).every((name) => !/^\d+\./.test(name) || lstatSync(`${dir}/${name}`).isFile());
    const contents = isRegular && (await inspectStore(nodeDisk(), dir)).contents;
    if (!contents) throw new Error("it is damaged");
    return checkpointSummary(contents, workDir);
  };
  // A running agent may compact its store during the first attempt.
  return read()
    .catch(read)
    .catch((error: unknown) => err(errorMessage(error)));
}

/** Returns the log writer of an agent and the shell that restarts it, with their runtime directory. */
export async function logWriters(
  workDir: string,
  processes: readonly LocalProcess[],
): Promise<(LocalProcess & { runtimeDir: string })[]> {
  const suffix = `/logs-${(await import("@mesolite/containers")).ownerTag(workDir)}`;
  return processes.flatMap((one) => {
    const dir = one.argv.some((word) => word.includes("log-writer")) && one.argv.find((word) => word.endsWith(suffix));
    return dir && [0, ownerOf(`${workDir}/meta`)].includes(one.uid) ? [{ ...one, runtimeDir: dirname(dir) }] : [];
  });
}

export async function readAgent(workDir: string, { processes, daemons, containers }: Observed): Promise<FoundAgent> {
  const live = containers.filter((one) => one.workDir === workDir);
  const read = await readCheckpoint(workDir);
  const summary = read.ok ? read.value : undefined;
  const [writer] = await logWriters(workDir, processes);
  const holder = lockHolder(workDir);
  // The log writer outlives its agent only while a container runs, which may be in an engine that was not asked.
  const isUnseen = holder !== undefined || (writer !== undefined && live.length === 0);
  const tasks = (summary?.bootId === bootId() ? summary.tasks : []).filter(
    ({ containerId }) => isUnseen || live.some((one) => one.containerId === containerId),
  );
  const unnamed = live.map(({ process, containerId }) => (process ? `process ${process.pid}` : `container mesos-${containerId}`));
  const problemOf = (): string | undefined => {
    if (live.some(({ isApache }) => isApache) && !summary?.info) return apacheProblem;
    if (!read.ok) return `its checkpoint cannot be read: ${read.error}. Start the agent once with --no-strict`;
    if (holder === undefined || daemons.some((daemon) => daemon.process?.pid === holder)) return undefined;
    return `${holder === 0 ? "an agent in a container" : `process ${holder}`} is using it. Stop that first`;
  };
  const implied = live.flatMap(({ flags }) => Object.entries(flags));
  return {
    id: summary?.info?.id?.value,
    hostname: summary?.info?.hostname,
    workDir,
    uid: ownerOf(`${workDir}/meta`) ?? 0,
    tasks: tasks.length > 0 ? tasks.map(({ id }) => id) : unnamed,
    uncheckpointedTasks: tasks.flatMap(({ id, survivesRestart }) => (survivesRestart ? [] : id)),
    volumes: summary?.volumes ?? 0,
    flags: { ...summary?.flags, ...(writer && { runtime_dir: writer.runtimeDir }), ...Object.fromEntries(implied) },
    usesNetwork: tasks.some(({ containerId }) => existsSync(`${workDir}/network/${containerId}`)),
    problem: problemOf(),
  };
}

export const apacheProblem =
  "it belongs to Apache Mesos or the original Marathon. First replace it with Mesolite, as docs/classic/migration.md describes";
