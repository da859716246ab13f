/** Says what each write changes, and checks that against the protected projects. The compiler demands a row for a new route. */
import { operations, pathPatternOf, taskIdsSchema, volumeOperationRequestSchema, type WriteOperationId } from "@mesolite/api";
import { isComposeService, isSameJson } from "@mesolite/base";
import { appPolicyOf } from "@mesolite/http-api";
import { conflictsOf } from "../deployments/update-root.ts";
import type { ApiRequestEvent, ApiResponse } from "../messages.ts";
import { affectedApps, type Deployment } from "../model/deployment.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import { isReplacing, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { forbiddenByProtection, projectOf, type ProtectionRefusal, type Target } from "../permissions/forbidden-by-protection.ts";
import { allowsRoute } from "../permissions/forbidden-claims.ts";
import { type Caller, secretPath } from "../permissions/permissions.ts";
import { runsSameCode } from "../permissions/runs-same-code.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import { readJob } from "../runspec/job/read-job.ts";
import { jobPath, runSpecOf, type StoredJob } from "../runspec/job/run-spec.ts";
import { absoluteId, isWithin, parentId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { newClaimsOf } from "../runspec/service/claims.ts";
import { marksOf } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isActive } from "../state/project-state.ts";
import { volumeOperationOf } from "../state/volume-operation-state.ts";
import type { ReadContext } from "../turn.ts";
import { planVolumeOperations } from "../volume-operations/plan-operations.ts";
import { allVolumes, otherPlaces } from "../volumes/list-volumes.ts";
import { destroyedBy } from "../volumes/remove-volumes.ts";
import { refused } from "./change-responses.ts";
import type { PreparedChange } from "./change-state.ts";
import type { Change, Params } from "./request.ts";
import { flag, refusalResponse } from "./responses.ts";

interface Attempt extends ReadContext, Caller, Pick<ApiRequestEvent, "query" | "body"> {
  readonly params: Params;
  /** Present for a route that prepares its change first. */
  readonly prepared?: PreparedChange;
}

type Targets = (attempt: Attempt) => readonly Target[];

/** Anyone with the permission may debug a protected project, and maintain the cluster beneath it. */
const nothing: Targets = () => [];

const all =
  (...parts: readonly Targets[]): Targets =>
  (attempt) =>
    parts.flatMap((targetsOf) => targetsOf(attempt));

const withFlag =
  (name: string, targetsOf: Targets): Targets =>
  (attempt) =>
    flag(attempt.query, name) ? targetsOf(attempt) : [];

const inPath =
  (kind: Target["kind"]): Targets =>
  ({ params: [path = ""] }) => [{ kind, name: kind === "project" || kind === "app" ? absoluteId(path) : `/${path}` }];

function named(kind: Target["kind"], names: readonly string[]): readonly Target[] {
  return names.map((name) => ({ kind, name }));
}

function appsOf(deployments: readonly Deployment[]): readonly Target[] {
  return deployments.flatMap(({ plan }) => named("app", affectedApps(plan)));
}

/** Returns the volumes, hosts and sidecar owner that an app or job starts to use. Only a new use needs a releaser. */
function reachOf({ config }: MarathonState, before: App | null | undefined, after: App): readonly Target[] {
  const writtenBy = (app: App): string[] => namedMountsOf(app).flatMap(({ name, isWritable }) => (isWritable ? name : []));
  const volumes = writtenBy(after).filter((name) => !before || !writtenBy(before).includes(name));
  const shared = appPolicyOf(config.acls, after.id)?.policy.shared_hosts ?? [];
  const hosts = newClaimsOf(before, after).flatMap(({ value }) =>
    "host" in value && !shared.some((entry) => allowsRoute(entry, value)) ? value.host : [],
  );
  const owner = after.sidecar?.of === before?.sidecar?.of ? undefined : after.sidecar?.of;
  return [...named("volume", volumes), ...named("host", hosts), ...named("app", owner === undefined ? [] : [owner])];
}

/** The deployments that a forced change cancels may also be those of other projects. */
const cancelled: Targets = ({ state, prepared }) =>
  prepared?.update?.ok ? appsOf(conflictsOf(state, prepared.update.value.deployment.plan.change)) : [];

/** Everything in a prepared update, whatever the request has named. */
const changed: Targets = ({ state, prepared }) => {
  if (!prepared?.update?.ok) return [];
  const { deployment, removal, copies } = prepared.update.value;
  const { change } = deployment.plan;
  const apps = Object.entries(change.apps).flatMap(([id, { before, after }]): Target[] => {
    const isRelease = (): boolean =>
      !!after && !(before && runsSameCode(before, after) && isSameJson(before.expose, after.expose));
    const own = isComposeService(after) ? { kind: "project" as const, name: parentId(id) } : { kind: "app" as const, name: id };
    return [{ ...own, isRelease }, ...(after ? reachOf(state, before, after) : [])];
  });
  const groups = Object.entries(change.groups).flatMap(([id, { before, after }]) =>
    before && after && !isSameJson({ ...before, version: after.version }, after) ? id : [],
  );
  const destroyed = removal ? destroyedBy(state, removal, change) : [];
  return [
    ...[...(prepared.projects?.keys() ?? [])].map((name) => ({ kind: "project" as const, name, isRelease: () => true })),
    ...apps,
    ...named("project", groups),
    ...destroyed.map(dataOf),
    ...copies.flatMap(({ copy }) => [...named("app", [copy.from.appId]), ...named("volume", [copy.to])]),
    ...named("secret", prepared.preview?.secrets.map(({ name }) => secretPath(name)) ?? []),
  ];
};

const definitions = all(changed, cancelled);

/** A change that Marathon derives from the deployed definitions needs no checkout. */
const operation: Targets = (attempt) => definitions(attempt).map(({ kind, name }) => ({ kind, name }));

/** Anyone may roll back the project that the request names, unless that amounts to a stop or a removal. */
function rollback(scopeOf: (attempt: Attempt) => string | undefined): Targets {
  return (attempt) => {
    const { state, prepared } = attempt;
    if (!prepared?.update?.ok) return [];
    const [{ after, deployment }, scope] = [prepared.update.value, scopeOf(attempt)];
    const runs = (app: App | undefined): boolean => app !== undefined && isActive(app);
    const stops = (ids: readonly string[]): boolean =>
      ids.some((id) => runs(state.root.apps.get(id))) && !ids.some((id) => runs(after.apps.get(id)));
    const projects = new Set(Object.keys(deployment.plan.change.apps).flatMap((id) => projectOf(state, id) ?? []));
    const denied = [...projects].filter((id) => {
      const services = state.projects.get(id)?.services ?? [];
      if (scope !== undefined && (!isWithin(scope, id) || (after.apps.has(scope) && stops([scope])))) return true;
      return stops(services) || !services.some((one) => after.apps.has(one));
    });
    return named("project", denied);
  };
}

const rollbackOfPath = rollback(({ params: [path = "/"] }) => absoluteId(path));

/** Clients of Apache Marathon roll back by sending only a version. */
const definitionsOrVersion: Targets = (attempt) =>
  attempt.prepared?.update?.ok && attempt.prepared.update.value.isRestore ? rollbackOfPath(attempt) : definitions(attempt);

const deploymentInPath: Targets = ({ state, params: [id = ""] }) => appsOf([state.deployments.get(id) ?? []].flat());

/** A killed task is replaced, but `wipe` destroys its data, and `scale` is an update. */
const killInPath = all(operation, withFlag("wipe", inPath("app")));

const appsOfTasks: Targets = ({ state, body }) => {
  const read = readJson(taskIdsSchema, body);
  const instances = read.ok ? read.value.ids.flatMap((id) => state.instances.get(instanceIdOfTask(id) ?? id) ?? []) : [];
  return instances.map(({ appId }) => ({ kind: "app", name: appId }));
};

const earlierValues: Targets = ({ body }) => {
  const { project, names } = body as { readonly project?: string; readonly names: readonly string[] };
  return project === undefined ? named("secret", names.map(secretPath)) : named("project", [project]);
};

function dataOf({ name, appId }: { readonly name?: string | undefined; readonly appId: string }): Target {
  return name === undefined ? { kind: "app", name: appId } : { kind: "volume", name };
}

const volumeInPath: Targets = ({ state, params: [id] }) =>
  [...allVolumes(state), ...otherPlaces(state)].filter((one) => one.id === id || one.persistenceId === id).map(dataOf);

/** A backup or an export only reads. */
function replacedBy(record: VolumeOperationRecord): readonly Target[] {
  if (!isReplacing(record)) return [];
  const stopped = [...record.stops, ...(record.dependants ?? [])];
  return [
    ...record.sets.map(({ owner, isNamed }): Target => ({ kind: isNamed ? "volume" : "app", name: owner })),
    ...stopped.map((id): Target => (id.startsWith("/") ? { kind: "app", name: id } : { kind: "job", name: jobPath(id) })),
  ];
}

const newOperations: Targets = ({ state, nowMs, body, principal }) => {
  const read = readJson(volumeOperationRequestSchema, body ?? {});
  const planned = read.ok ? planVolumeOperations({ state, nowMs, isDryRun: true }, read.value, { caller: { principal } }) : read;
  return planned.ok ? planned.value.flatMap(replacedBy) : [];
};

const operationInPath: Targets = ({ state, params: [id = ""] }) =>
  [volumeOperationOf(state, id) ?? []].flat().flatMap(replacedBy);

const jobInPath: Targets = ({ params: [id = ""] }) => named("job", [jobPath(id)]);

/** A one-off run is a way to debug, like `exec`, unless it mounts the project's data by itself. */
function sentJob(isOneOff: boolean): Targets {
  return ({ state, nowMs, params: [id], body }) => {
    const read = readJob(id === undefined ? body : { ...(body as object), id, schedules: [] }, state.config, nowMs);
    if (!read.ok) return [];
    const [path, before] = [jobPath(read.value.id), state.jobs.jobs.get(read.value.id)];
    const specOf = (job: StoredJob): App => runSpecOf(job, path, state.config, state.root.version);
    return [...named("job", isOneOff ? [] : [path]), ...reachOf(state, before && specOf(before), specOf(read.value))];
  };
}

const jobDefinition = all(jobInPath, sentJob(false));

const imageInPath: Targets = ({ params: [path = ""] }) => named("image", [`/${path.replace(/[:@].*/s, "")}`]);

const targetsByRoute: Readonly<Record<WriteOperationId, Targets>> = {
  createApp: definitions,
  putApps: definitions,
  patchApps: definitions,
  putApp: definitionsOrVersion,
  patchApp: definitionsOrVersion,
  deleteApp: definitions,
  restartApp: cancelled,
  rollBackApp: rollbackOfPath,
  killAppTasks: killInPath,
  killAppTask: killInPath,
  killTasks: all(operation, withFlag("wipe", appsOfTasks)),
  createPod: definitions,
  putPod: definitions,
  deletePod: definitions,
  restartPod: cancelled,
  rollBackPod: rollbackOfPath,
  killPodInstances: killInPath,
  killPodInstance: killInPath,
  createGroup: definitions,
  createSubgroup: definitions,
  putRootGroup: definitions,
  putGroup: definitionsOrVersion,
  patchGroup: definitions,
  deleteRootGroup: definitions,
  deleteGroup: definitions,
  apply: definitions,
  createRelease: definitions,
  rollBackRelease: rollbackOfPath,
  stopProject: operation,
  startProject: operation,
  restartProject: cancelled,
  deleteDeployment: all(
    rollback(() => undefined),
    withFlag("force", deploymentInPath),
  ),
  promoteDeployment: deploymentInPath,
  changeVariables: inPath("project"),
  putSecret: inPath("secret"),
  deleteSecret: inPath("secret"),
  restoreEarlierValues: earlierValues,
  destroyEarlierValues: earlierValues,
  deleteVolume: volumeInPath,
  resizeVolume: all(volumeInPath, operation),
  startVolumeOperations: newOperations,
  cancelVolumeOperation: operationInPath,
  putVolumeContent: operationInPath,
  createJob: sentJob(false),
  createScheduledJob: sentJob(false),
  putJob: jobDefinition,
  putScheduledJob: jobDefinition,
  deleteJob: (attempt) => (marksOf(attempt.state.jobs, attempt.params[0] ?? "").isOneOff ? [] : jobInPath(attempt)),
  createSchedule: jobInPath,
  putSchedule: jobInPath,
  deleteSchedule: jobInPath,
  submitRun: sentJob(true),
  postArtifact: inPath("artifact"),
  putArtifact: inPath("artifact"),
  deleteArtifact: inPath("artifact"),
  putImage: imageInPath,
  deleteImage: imageInPath,
  // These have a rule of their own.
  protectProject: nothing,
  unprotectProject: nothing,
  // These run what has been released.
  startRun: nothing,
  stopRun: nothing,
  putRunPriority: nothing,
  resetLaunchDelay: nothing,
  resetCertificateDelay: nothing,
  // These concern the cluster.
  abdicate: nothing,
  addCallback: nothing,
  removeCallback: nothing,
  setLogLevel: nothing,
  putEvacuation: nothing,
  deleteEvacuation: nothing,
  startMoves: nothing,
  cancelMoves: nothing,
  reportWatch: nothing,
  // This names its file in the body, and stores it outside all groups.
  uploadArtifact: nothing,
  // These only read.
  planPorts: nothing,
  findMissingBlobs: nothing,
  inspectImage: nothing,
  convertProject: nothing,
  explainConnection: nothing,
};

function check(id: string, attempt: Attempt): ProtectionRefusal | undefined {
  const targetsOf = targetsByRoute[id as WriteOperationId];
  return forbiddenByProtection(attempt.state, attempt, () => targetsOf(attempt), attempt.prepared?.projects);
}

/** Returns the response with which a small write, or its dry run, is rejected. */
export function protectedWrite(
  id: string,
  { state, nowMs }: ReadContext,
  params: Params,
  { principal, query, body }: ApiRequestEvent,
): ApiResponse | undefined {
  const refusal = check(id, { state, nowMs, params, principal, query, body });
  return refusal && refusalResponse(refusal);
}

/** A dry run still returns its plan, because anyone may read that. The protection is then its first objection. */
export function protectedChange(id: string, change: Change): Change {
  return function* (now, params, request) {
    const prepared = yield* change(now, params, request);
    if (prepared.update?.ok === false) return prepared;
    const { principal, query, body } = request;
    const refusal = check(id, { state: now.state, nowMs: now.nowMs, params, principal, query, body, prepared });
    if (!refusal) return prepared;
    const objection = { code: "projectProtected", id: refusal.id, text: `${refusal.message}.` } as const;
    return now.isDryRun ? { ...prepared, objections: [objection] } : refused(refusal);
  };
}

/** Checks a request for a route that the server handles itself. @param path decoded */
export function forbiddenServerWrite(
  now: ReadContext,
  { principal }: Caller,
  id: string,
  path: string,
): ProtectionRefusal | undefined {
  const operation = operations[id as WriteOperationId];
  if (operation.method === "GET") return undefined;
  const params = pathPatternOf(operation.path).exec(path)?.slice(1) ?? [];
  return check(id, { ...now, params, principal, query: {}, body: undefined });
}
