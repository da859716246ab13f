import type { Plan, PodDefinition } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { askVersion, askVersions, pathOf } from "./api.ts";
import type { App, Definition, Instance } from "./app.ts";
import { marathon } from "./client.ts";

/** A request that changes something. It can be asked what it would do before it does it. */
export interface Change {
  readonly method: "POST" | "PUT" | "DELETE";
  /** Below /v2, as in `apps//shop/web`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** The body is all of a definition, and what it leaves out goes; else only what it names changes. */
  readonly isWhole?: boolean;
  /** Forced, it would be another request. */
  readonly isUnforced?: boolean;
  /** The change takes this app out of its deployment, which continues with its other apps. */
  readonly rollsBackApp?: string;
}

/** A pod is always sent whole. */
export function scaling(app: Pick<App, "id" | "pod">, instances: number): Change {
  const body = app.pod ? { ...app.pod.spec, scaling: { kind: "fixed", instances } } : { instances };
  return { method: "PUT", path: pathOf(app), body };
}
export const restart = (app: Pick<App, "id" | "pod">): Change => ({ method: "POST", path: `${pathOf(app)}/restart` });
export const destruction = (app: Pick<App, "id" | "pod">): Change => ({ method: "DELETE", path: pathOf(app) });
/** Instead of what there is now: all that the definition says. */
export const replacement = (app: Pick<App, "id" | "pod">, body: unknown): Change => ({
  method: "PUT",
  path: pathOf(app),
  body,
  isWhole: !app.pod,
});
/** Forced, it would only stop the deployment, and leave everything half done. */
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

/** Lets the remaining instances of one app follow its canaries. */
export const promote = (deploymentId: string, appId: string): Promise<unknown> =>
  marathon.deployments.promote(deploymentId, { app: appId });

/** Asked anew whenever something happens in the cluster. */
export const planOf = (change: Change) =>
  queryOptions({
    queryKey: ["plan", change],
    queryFn: async () => (await send(change, "dryRun")) as Plan,
    staleTime: 1000,
  });

/** Whether a deployment that is in the way must be stopped for it. */
export function needsForce(change: Change, plan: Plan | undefined): boolean {
  return !change.isUnforced && (plan?.deployments.length ?? 0) > 0;
}

/** Whether two plans change the same; where it runs and what waits may differ. */
export function isSameChange(a: Plan, b: Plan): boolean {
  const changes = ({ apps }: Plan): string =>
    JSON.stringify(apps.map(({ id, change, differences }) => [id, change, differences]));
  return changes(a) === changes(b);
}

/** @param how `force` stops deployments that hold the same apps; without it they are a reason to refuse */
export async function send({ method, path, query: own, body, isWhole }: Change, how?: "dryRun" | "force"): Promise<unknown> {
  const query = { ...own, ...(how && { [how]: true }), ...(isWhole && { partialUpdate: false }) };
  return (await marathon.write(method, `/v2/${path}`, { query, body })).body;
}

/** Ends one instance; another takes its place. Of a pod all containers end. */
export const killInstance = (app: Pick<App, "id" | "pod">, { id, container }: Instance): Promise<unknown> =>
  container
    ? marathon.pods.killInstance(app.id, container.instanceId)
    : marathon.write("DELETE", `/v2/${pathOf(app)}/tasks/${id}`);

/** So many of the newest versions are looked at; each is a question of its own. */
const mostVersions = 10;

/** How many instances a suspended app had when it last had any; 1 where its versions don't tell. */
export async function instancesBefore(app: App): Promise<number> {
  for (const { version } of (await askVersions(app)).slice(0, mostVersions)) {
    const { instances, scaling: scale } = (await askVersion(app, version)) as Partial<Definition & PodDefinition>;
    const count = scale?.instances ?? instances ?? 0;
    if (count > 0) return count;
  }
  return 1;
}

/** Launches an app whose tasks ended without waiting any longer. */
export const resetDelay = (id: string): Promise<unknown> => marathon.queue.resetDelay(id);
