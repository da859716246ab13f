/** Enforces `app_policies`. A policy is selected by the ID of the definition, so it applies regardless of the caller. */
import { isComposeService } from "@mesolite/base";
import {
  accessDenialText,
  type AppPolicy,
  appPolicyOf,
  confineTask,
  type Denial,
  deniedAccess,
  deniedAccesses,
  type HostAccess,
} from "@mesolite/http-api";
import type { TaskInfo } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { sharedNamespaces } from "../runspec/app/sidecar-settings.ts";
import { jobPath, runSpecOf, type StoredJob } from "../runspec/job/run-spec.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { hostAccessOf } from "./host-access.ts";
import { requestedNetworks } from "./joined-networks.ts";
import { aclIdOf } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";
import { uncountedResource } from "./within-quota.ts";

/**
 * Rejects a definition that violates its policy. A definition that was stored before the policy existed may still be scaled and
 * restarted.
 * @param after has the result of `defaultUserAfter`
 * @param fieldName translates the path of a field for the error message
 */
export function forbiddenByPolicy(
  config: MarathonConfig,
  before: App | null | undefined,
  after: App | null | undefined,
  fieldName: (path: string) => string = (path) => path,
): Forbidden | undefined {
  const [first] = policyDenials(config, before, after, fieldName);
  return first && { kind: "forbidden", message: first.message };
}

/** Yields every reason for which `forbiddenByPolicy` rejects a definition. */
export function* policyDenials(
  config: MarathonConfig,
  before: App | null | undefined,
  after: App | null | undefined,
  fieldName: (path: string) => string = (path) => path,
): Generator<Denial> {
  const found = after && appPolicyOf(config.acls, after.id);
  if (!found) return;
  const subject = `'${after.id}' is not allowed`;
  const uncounted = uncountedResource(found.policy, before, after, fieldName);
  if (uncounted !== undefined) yield { message: `${subject}: ${uncounted}` };
  const policy = defaultUserOf(after) === undefined ? withoutDefaultUser(found.policy) : found.policy;
  const denied = deniedAccesses(policy, accessToCheck(config, after));
  if (denied.length === 0 || (before && runsSameCode(before, after))) return;
  for (const access of denied) {
    const { rule, field, value } = access;
    const reason = accessDenialText(found, { ...access, field: fieldName(field) });
    const lacksComposeUser = rule === "users" && value === "" && isComposeService(after);
    const advice = lacksComposeUser ? '. Add "x-mesolite: { user: USER }" to the service' : "";
    yield { message: `${subject}: ${reason}${advice}`, access };
  }
}

/** On the cluster network, only another group's network needs an entry in the policy, and that entry is its ID. */
function accessToCheck(config: MarathonConfig, app: App): readonly HostAccess[] {
  const byName = new Map(requestedNetworks(config, app).map((network) => [network.name, network]));
  // Such a container has the capability anyway, and names it after `cap-drop=ALL`.
  const hasRawSockets = isOnClusterNetwork(config, app) && appPolicyOf(config.acls, app.id)?.policy.container_root;
  return hostAccessOf(app).flatMap((access) => {
    if (hasRawSockets && access.rule === "docker_parameters" && /^cap-add=(CAP_)?NET_RAW$/i.test(access.value)) return [];
    const network = access.rule === "networks" ? byName.get(access.value) : undefined;
    if (!network || network.mayBeDocker) return access;
    return network.isAllowed ? [] : { ...access, value: network.id };
  });
}

/** Whether the tasks run on the cluster network or not at all. A sidecar may get the network of its owner instead. */
export function isOnClusterNetwork(config: MarathonConfig, app: App): boolean {
  const networks = sharedNamespaces(app).includes("network") ? [] : requestedNetworks(config, app);
  return networks.length > 0 && networks.every(({ mayBeDocker }) => !mayBeDocker);
}

export function defaultUserOf(app: App): string | undefined {
  return (app.pod ?? app).defaultUser;
}

/** Returns the value of `App.defaultUser` for a definition that replaces `before`. */
export function defaultUserAfter(config: MarathonConfig, before: App | null | undefined, after: App): string | undefined {
  if (before && runsSameCode(before, after)) return defaultUserOf(before);
  const policy = appPolicyOf(config.acls, after.id)?.policy;
  if (!policy || policy.unrestricted) return undefined;
  const accesses = accessToCheck(config, after);
  const leavesUserToPolicy =
    accesses.some(({ rule, value }) => (rule === "users" ? value === "" : /^(u|user)=/.test(value))) ||
    deniedAccess(withoutDefaultUser(policy), accesses) !== undefined;
  return leavesUserToPolicy ? (policy.default_user ?? (after.user || undefined)) : undefined;
}

/** Returns a job as it is stored when it replaces `before`. */
export function withDefaultUser(config: MarathonConfig, before: StoredJob | undefined, after: StoredJob): StoredJob {
  const appOf = (job: StoredJob): App => runSpecOf(job, jobPath(job.id), config, timestampOf(0));
  const defaultUser = defaultUserAfter(config, before && appOf(before), appOf(after));
  return defaultUser === undefined ? after : { ...after, defaultUser };
}

function withoutDefaultUser(policy: AppPolicy): AppPolicy {
  const { default_user: _, ...rest } = policy;
  return { ...rest, container_root: false };
}

/** Applies the current policy to a task of an app, pod or job. */
export function underPolicy(
  { acls }: MarathonConfig,
  { id, role, defaultUser }: Pick<App, "id" | "role" | "defaultUser">,
  task: TaskInfo,
  accesses: () => readonly HostAccess[],
): TaskInfo {
  const found = appPolicyOf(acls, aclIdOf(id))?.policy;
  const current = found?.unrestricted ? undefined : found;
  if (!current && defaultUser === undefined) return task;
  const rules: AppPolicy = current ?? { apps: [id], users: ["%"], container_root: true };
  const policy: AppPolicy = {
    ...(defaultUser === undefined ? { ...withoutDefaultUser(rules), users: ["%"] } : { default_user: defaultUser, ...rules }),
    // The quota of a team does not cover an app that still runs in its previous role.
    ...((rules.role ?? role) !== role && { task_limits: {} }),
  };
  const confined = confineTask(acls, policy, task, accesses());
  return task.executor ? { ...confined, executor: confineTask(acls, policy, task.executor, accesses()) } : confined;
}
