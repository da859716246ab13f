import type { JobDefinition as Job } from "@mesolite/api";
import { must } from "@mesolite/base";
import { gpuModelAttributeName } from "@mesolite/resources";
import type { MarathonConfig } from "../../config.ts";
import type { RawApp, App } from "../app/app.ts";
import { fullVolumeName, volumeNamesOf } from "../app/named-mounts.ts";
import { defaultRoleOf } from "../app/normalise-app.ts";
import { enforcedRole, type Groups, newApp } from "../app/read-app.ts";
import { teamRoleOf } from "../team-role.ts";
import { runOfApp } from "./app-run.ts";

export interface StoredJob extends Job, Pick<App, "defaultUser"> {
  /** The ID of the app whose `schedule` defines the job. */
  readonly managedBy?: string;
  /**
   * The definition of `run.app`. A managed job has the last one that was deployed. Any other job has one only while it runs, so
   * that it does not keep the app's old images, secrets and volumes in use.
   */
  readonly base?: App | undefined;
}

/** Returns a job as clients see it. */
export function shownJob(stored: StoredJob): Job {
  const { defaultUser: _, base: _base, ...job } = stored;
  return job;
}

/**
 * Represents a run as an app with one instance for each rank, so that it is matched against offers, launched, killed and explained like any
 * app.
 * @param id see `runSpecId`
 */
export function runSpecOf(job: StoredJob, id: string, config: MarathonConfig, version: string): App {
  const { run, labels } = job;
  const container = containerOf(job);
  const raw: RawApp = {
    id,
    labels,
    role: defaultRoleOf({ container }, jobPath(job.id), config.mesosRole),
    instances: job.parallelism ?? 1,
    // The tasks of a run gain nothing from being spread, and packing them leaves room for large tasks.
    spread: hasRanks(job) ? [] : undefined,
    cmd: run.cmd,
    args: run.args,
    cpus: run.cpus,
    mem: run.mem,
    disk: run.disk,
    gpus: run.gpus,
    user: run.user,
    tty: run.tty,
    env: run.env,
    secrets: run.secrets,
    // Metronome has always accepted and ignored a constraint without a value, for the operators that it has.
    constraints: run.placement.constraints
      .flatMap(({ attribute, operator, value }) =>
        value === undefined
          ? operator === "UNIQUE" || operator === "MAX_PER"
            ? [[attribute, operator]]
            : []
          : [[attribute, operator, value]],
      )
      .concat(gpuConstraints(run)),
    fetch: run.artifacts,
    container,
    networks: run.networks,
    portDefinitions: [],
    // A run does not wait for an unreachable agent, even if it writes to a named volume.
    unreachableStrategy: {},
    taskKillGracePeriodSeconds: run.taskKillGracePeriodSeconds,
    backoffSeconds: 1,
    backoffFactor: 2,
    maxLaunchDelaySeconds: run.maxLaunchDelay,
  };
  const app = newApp(raw, "/", config, version, new Map());
  const spec = must(app.ok ? app.value : undefined, "the app of a run");
  const { revocable, defaultUser } = job;
  const own = { ...spec, ...(revocable && { revocable }), ...(defaultUser !== undefined && { defaultUser }) };
  return withRunParameters(job.base ? runOfApp(job.base, own, run) : own, run);
}

/** Matches whole words in any case, so that `a10` does not select an A100. */
function gpuConstraints({ gpuModel }: Job["run"]): string[][] {
  return gpuModel === undefined
    ? []
    : [[gpuModelAttributeName, "LIKE", `(?i).*\\b${gpuModel.trim().replace(/\W+/g, "\\W+")}\\b.*`]];
}

function withRunParameters(spec: App, { entrypoint, stdin, tty }: Job["run"]): App {
  const { container } = spec;
  const added = [
    ...(entrypoint === undefined ? [] : [{ key: "entrypoint", value: entrypoint }]),
    ...(stdin && !tty ? [{ key: "interactive", value: "once" }] : []),
  ];
  if (!container?.docker || added.length === 0) return spec;
  const parameters = [...(container.docker.parameters ?? []), ...added];
  return { ...spec, container: { ...container, docker: { ...container.docker, parameters } } };
}

/** Whether the tasks of the job's runs have ranks. The rank of a task is the number of its instance. */
export function hasRanks({ parallelism, gang }: Job): boolean {
  return parallelism !== undefined || gang === true;
}

/** Returns a job's volumes with full names, because the ID of a run is not in the job's group. */
function volumesOf({ id, run }: Job): Job["run"]["volumes"] {
  return run.volumes.map((volume) => {
    const { named } = volume;
    return named ? { ...volume, named: { ...named, name: fullVolumeName(named.name, jobPath(id)) } } : volume;
  });
}

export function volumeNamesOfJob(job: StoredJob): readonly string[] {
  if (job.base) return volumeNamesOf(job.base);
  return [...new Set(volumesOf(job).flatMap(({ named }) => named?.name ?? []))];
}

function containerOf(job: Job): RawApp["container"] {
  const { docker, ucr, networks } = job.run;
  const volumes = volumesOf(job);
  const common = { volumes, portMappings: [] };
  if (docker) return { ...common, type: "DOCKER", docker };
  if (ucr) {
    const { id, forcePull, pullConfig } = ucr.image;
    return { ...common, type: "MESOS", docker: { image: id, forcePullImage: forcePull, pullConfig } };
  }
  return volumes.length > 0 || networks.some(({ mode }) => mode !== "host") ? { ...common, type: "MESOS" } : undefined;
}

/**
 * Returns the ID of the app that represents a job run. It cannot collide with a real app ID, because every run ID contains an
 * uppercase letter, which is not allowed in app IDs.
 */
export function runSpecId(jobId: string, runId: string): string {
  return `${jobPath(jobId)}/${runId}`;
}

/**
 * Returns the ID that a job would have as an app: `prod.report` becomes `/prod/report`. ACLs for apps apply to jobs through this
 * ID.
 */
export function jobPath(jobId: string): string {
  return `/${jobId.replaceAll(".", "/")}`;
}

/** The role that a job's policy or top-level group enforces, if any: `eng.report` belongs to the group `/eng`. */
export function enforcedJobRole(jobId: string, groups: Groups, config: MarathonConfig): string | undefined {
  return teamRoleOf(config, jobPath(jobId)) ?? enforcedRole(jobPath(jobId), groups, config);
}
