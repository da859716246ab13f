import type { Consent, Plan, PodDefinition } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { fetchVersion, fetchVersions, pathOf } from "./api.ts";
import type { App, Definition, Instance } from "./app.ts";
import { marathon } from "./client.ts";
import { type EditBase, withLatest } from "./edited-definition.ts";
import type { Draft } from "./form-fields.ts";

/** A request that modifies state. It can be sent as a dry run first to get a plan. */
export interface Change {
  readonly method: "POST" | "PUT" | "DELETE";
  /** The path relative to /v2, such as `apps//shop/web`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** Whether the body is a complete definition, so that omitted fields are reset. Otherwise only the given fields change. */
  readonly isWhole?: boolean;
  /** If set, only the differences between it and the body are applied, to the definition as it is when the change is sent. */
  readonly base?: EditBase;
  /** Set if the request must not be forced, because `force` would change its meaning. */
  readonly isUnforced?: boolean;
  /**
   * Set if this change rolls back only one app of a deployment; the value is that app's ID. The deployment continues for its
   * other apps.
   */
  readonly rollsBackApp?: string;
}

/** Scales an app or a pod. A pod has no partial update. */
export function scaling(app: Pick<App, "id" | "pod">, instances: number): Change {
  if (app.pod) return editing(app, { scaling: { kind: "fixed", instances } }, {});
  return { method: "PUT", path: pathOf(app), body: { instances } };
}
export const restart = (app: Pick<App, "id" | "pod">): Change => ({ method: "POST", path: `${pathOf(app)}/restart` });
export const destruction = (app: Pick<App, "id" | "pod">, deletesVolumes = false): Change => ({
  method: "DELETE",
  path: pathOf(app),
  ...(deletesVolumes && { query: { deleteVolumes: "true" } }),
});
/** Applies the differences between `base` and `body` to an app or a pod. */
export const editing = (app: Pick<App, "id" | "pod">, body: Draft, base: Draft): Change => ({
  method: "PUT",
  path: pathOf(app),
  body,
  isWhole: !app.pod,
  base: { kind: app.pod ? "pod" : "app", id: app.id, definition: base },
});
/** Applies a suggested change, whose labels and constraints include those that the app had when it was suggested. */
export const patching = (app: Pick<App, "id">, patch: Draft): Change =>
  editing(app, patch, Object.fromEntries(Object.entries(app).filter(([name]) => name in patch)));
export const jobEditing = (id: string, body: Draft, base: Draft): Change => ({
  method: "PUT",
  path: `../v0/scheduled-jobs/${id}`,
  body,
  base: { kind: "job", id, definition: base },
});
/**
 * Rolls back a deployment. The request is never forced, because with `force` Marathon would only cancel the deployment and leave
 * it half applied.
 */
export const rollBack = (deploymentId: string): Change => ({
  method: "DELETE",
  path: `deployments/${encodeURIComponent(deploymentId)}`,
  isUnforced: true,
});
export const stopping = (deploymentId: string): Change => ({ ...rollBack(deploymentId), isUnforced: false });

/** @param version a stored version; by default Marathon chooses the last one that worked */
export const appRollback = (app: Pick<App, "id" | "pod">, version?: string): Change => ({
  method: "POST",
  path: `${pathOf(app)}/rollback`,
  ...(version !== undefined && { query: { version } }),
  isUnforced: true,
  rollsBackApp: app.id,
});

/** Promotes the canaries of one app, so that its remaining instances are updated. */
export const promote = (deploymentId: string, appId: string): Promise<unknown> =>
  marathon.deployments.promote(deploymentId, { app: appId });

/** The plan is refetched whenever an event arrives from the cluster. */
export const planOf = (change: Change) =>
  queryOptions({
    queryKey: ["plan", change],
    queryFn: async () => (await send(change, "dryRun")) as Plan,
    staleTime: 1000,
  });

/** Whether the change has to cancel a conflicting deployment. */
export function needsForce(change: Change, plan: Plan | undefined): boolean {
  return !change.isUnforced && (plan?.deployments.length ?? 0) > 0;
}

/** Whether two plans make the same changes. Their placement and waiting instances may differ. */
export function isSameChange(a: Plan, b: Plan): boolean {
  const changes = ({ apps }: Plan): string =>
    JSON.stringify(apps.map(({ id, change, differences }) => [id, change, differences]));
  return changes(a) === changes(b);
}

/**
 * @param how `force` cancels deployments that lock the same apps; without `force`, such deployments cause the request to be
 * rejected
 * @param accept if set, Marathon rejects a change with other objections than these
 */
export async function send(
  { method, path, query: own, body: edited, isWhole, base }: Change,
  how?: "dryRun" | "force",
  accept?: readonly Consent[],
): Promise<unknown> {
  const query = { ...own, ...(how && { [how]: true }), ...(isWhole && { partialUpdate: false }) };
  const body = base ? await withLatest(base, edited) : edited;
  return (await marathon.write(method, absolutePath(path), { query, body, accept })).body;
}

/** Kills one instance, which Marathon then replaces. For a pod, all containers of the instance are killed. */
export const killInstance = (app: Pick<App, "id" | "pod">, { id, container }: Instance): Promise<unknown> =>
  container
    ? marathon.pods.killInstance(app.id, container.instanceId)
    : marathon.write("DELETE", `/v2/${pathOf(app)}/tasks/${id}`);

/** The maximum number of recent versions to inspect. Each one takes a separate request. */
const maxVersions = 10;

/** Returns the last non-zero instance count of a suspended app, or 1 if its recent versions have none. */
export async function previousInstanceCount(app: App): Promise<number> {
  for (const { version } of (await fetchVersions(app)).slice(0, maxVersions)) {
    const { instances, scaling: scale } = (await fetchVersion(app, version)) as Partial<Definition & PodDefinition>;
    const count = scale?.instances ?? instances ?? 0;
    if (count > 0) return count;
  }
  return 1;
}

/** Resets the launch backoff of an app whose tasks exited, so that it launches immediately. */
export const resetDelay = (id: string): Promise<unknown> => marathon.queue.resetDelay(id);

/**
 * Converts a path that is relative to `/v2/` to an absolute path. This is needed because job paths begin with `../v1/`, and the
 * API client rejects `..` segments.
 */
export function absolutePath(path: string): string {
  return path.startsWith("../") ? path.slice("..".length) : `/v2/${path}`;
}
