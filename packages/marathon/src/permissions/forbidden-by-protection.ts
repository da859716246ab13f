/** Decides whether the protection of a project forbids a change. `api/protect-routes.ts` says what each route changes. */
import type { ProjectOrigin, ProjectProtection } from "@mesolite/api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import { ancestorsOf, isWithin, parentId } from "../runspec/path-id.ts";
import { usedSecrets } from "../runspec/secret-uses.ts";
import { claimsOf } from "../runspec/service/claims.ts";
import { fetchedArtifactsOf, storedImagesOf } from "../runspec/stored-images.ts";
import { marksOf } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isRemoved } from "../state/project-state.ts";
import { type Caller, secretPath, viewOf } from "./permissions.ts";

/** The names of each kind that a definition depends on. They belong to its project as much as those in the project's group. */
const usesByKind = {
  secret: (app) => usedSecrets(app).map(secretPath),
  volume: volumeNamesOf,
  image: (app) => storedImagesOf(app).map(({ name }) => `/${name}`),
  artifact: fetchedArtifactsOf,
  host: (app) => [...claimsOf(app).values()].flat().flatMap(({ value }) => ("host" in value ? value.host : [])),
} satisfies Record<string, (app: App) => readonly string[]>;

/** Something that a request changes. */
export interface Target {
  /** The name of a `project` may be a pattern such as `/shop/pr-*`. */
  readonly kind: "project" | "app" | "job" | keyof typeof usesByKind;
  readonly name: string;
  /** Whether it gets a new definition, which must come from the project's branch. */
  readonly isRelease?: () => boolean;
}

export interface ProtectionRefusal extends Forbidden {
  /** The project, or the root group if the caller may not view the project. */
  readonly id: string;
}

/**
 * @param targetsOf called only if the cluster has a protected project
 * @param origins the projects that the request releases from Compose files
 */
export function forbiddenByProtection(
  state: MarathonState,
  caller: Caller,
  targetsOf: () => readonly Target[],
  origins?: ReadonlyMap<string, ProjectOrigin>,
): ProtectionRefusal | undefined {
  let targets: readonly Target[] | undefined;
  for (const { id, protection } of state.projects.all()) {
    if (!protection) continue;
    const own = (targets ??= targetsOf()).filter(belongsTo(state, id));
    const [first] = own;
    if (!first) continue;
    const isRelease = own.some((target) => target.isRelease?.());
    const reason = callerProblem(protection, caller) ?? (isRelease ? releaseProblem(protection, origins?.get(id)) : undefined);
    if (reason === undefined) continue;
    if (!viewOf(state, caller)(id))
      return { kind: "forbidden", id: "/", message: "This would change a protected project that is not visible to this caller" };
    const isIndirect = Object.hasOwn(usesByKind, first.kind);
    const name = first.kind === "secret" ? first.name.slice(1) : first.name;
    const subject = isIndirect ? `The ${first.kind} ${name} belongs to ${id}, which is protected` : `${id} is protected`;
    return { kind: "forbidden", id, message: `${subject}. ${reason}` };
  }
  return undefined;
}

function callerProblem({ releasers, protectedBy }: ProjectProtection, { principal }: Caller): string | undefined {
  if (!releasers || (principal !== undefined && releasers.includes(principal))) return undefined;
  const owners = protectedBy === undefined ? "An administrator" : `${protectedBy} or an administrator`;
  return `Only ${releasers.join(" or ")} may change it, and others can roll back and debug. ${owners} can add a releaser with "mesolite project protect"`;
}

function releaseProblem({ branch }: ProjectProtection, origin: ProjectOrigin | undefined): string | undefined {
  if (origin?.expiresInSeconds) return "It cannot expire. For a preview, choose another name with -p";
  if (branch === undefined) return undefined;
  const rule = `It is released only from a clean checkout of the branch ${branch}`;
  if (!origin) return `${rule}. Change its Compose files there, and run "mesolite apply"`;
  const { revision } = origin;
  if (!revision) return `${rule}, but these files are not in a Git repository`;
  if (revision.branch !== branch) return `${rule}, but this checkout is on ${revision.branch ?? "no branch"}`;
  return revision.hasChanges ? `${rule}, but this checkout has changes that are not committed. See "git status"` : undefined;
}

function belongsTo(state: MarathonState, id: string): (target: Target) => boolean {
  const used: { [Kind in Target["kind"]]?: ReadonlySet<string> } = {};
  return ({ kind, name }) => {
    if (kind === "project")
      return name.endsWith("*") ? parentId(name) === parentId(id) && id.startsWith(name.slice(0, -1)) : name === id;
    if (kind === "app") return isWithin(name, id) && projectOf(state, name) === id;
    if (kind !== "host" && parentId(name) === id) return true;
    if (kind === "job") return false;
    return (used[kind] ??= new Set(definitionsOf(state, id).flatMap(usesByKind[kind]))).has(name);
  };
}

/** Returns the innermost project that contains an app. The group of a project may be that of a whole team, with other projects in it. */
export function projectOf({ projects }: MarathonState, appId: string): string | undefined {
  return ancestorsOf(appId)
    .flatMap((id) => projects.get(id) ?? [])
    .findLast((project) => !isRemoved(project))?.id;
}

/** The services that a release in progress replaces count too, because a rollback returns to them. */
function definitionsOf({ root, projects, deployments, jobs, config }: MarathonState, id: string): readonly App[] {
  const services = projects.get(id)?.services ?? [];
  const replaced = deployments
    .ofApps(services)
    .flatMap(({ plan }) => services.flatMap((one) => plan.change.apps[one]?.before ?? []));
  const ownJobs = [...jobs.jobs.values()].filter((job) => parentId(jobPath(job.id)) === id && !marksOf(jobs, job.id).isOneOff);
  return [
    ...services.flatMap((one) => root.apps.get(one) ?? []),
    ...replaced,
    ...ownJobs.map((job) => runSpecOf(job, jobPath(job.id), config, root.version)),
  ];
}
