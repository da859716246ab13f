import { err, ok, type Result } from "@mesolite/base";
import { allowsUser, appPolicyOf, userOf, Viewer } from "@mesolite/http-api";
import { launchedAppOf } from "../../endpoints/endpoint-state.ts";
import { withApp } from "../../jobs/with-app.ts";
import type { Instance } from "../../model/instance.ts";
import { defaultUserOf } from "../../permissions/app-policies.ts";
import { isInternal, joinedNetworks, withdrawnNetworks } from "../../permissions/joined-networks.ts";
import { aclIdOf, type Caller, forbidden } from "../../permissions/permissions.ts";
import type { Refusal } from "../../refusal.ts";
import type { App } from "../../runspec/app/app.ts";
import { sharedNamespaces } from "../../runspec/app/sidecar-settings.ts";
import { jobPath, runSpecId, runSpecOf } from "../../runspec/job/run-spec.ts";
import { absoluteId, parentId } from "../../runspec/path-id.ts";
import type { MarathonState } from "../../state/marathon-state.ts";
import type { Party, ProbedTask, Source } from "./connection-facts.ts";

/** Each source repeats all connections, and three machines are enough to tell a broken machine from a broken target. */
const maxSources = 3;

export interface AuthorizedSource extends Source {
  readonly mayProbe: boolean;
}

/** Returns running instances on different machines, or one entry without a task. */
export function findSources(state: MarathonState, caller: Caller, name: string): Result<readonly AuthorizedSource[], Refusal> {
  const app = state.root.apps.get(absoluteId(name));
  const isJob = !app && !name.includes("/");
  const path = isJob ? jobPath(name) : absoluteId(name);
  const refusal = forbidden(state, caller, "view_apps", path);
  if (refusal) return err(refusal);
  // The connections of a sidecar come from the network namespace of its owner.
  const ownerId = app && sharedNamespaces(app).includes("network") ? app.sidecar?.of : undefined;
  const owner =
    ownerId === undefined || forbidden(state, caller, "view_apps", ownerId) ? undefined : state.root.apps.get(ownerId);
  const specs = app ? [owner ?? app] : specsOfJob(state, name);
  const [defined] = specs;
  if (!defined) return err({ kind: "notFound", code: "appNotFound", message: `App, pod or job '${name}' does not exist` });
  const sourceOf = (spec: App, instance?: Instance): AuthorizedSource => {
    const party = partyOf(state, defined);
    const networks = instance ? (instance.task?.networks ?? []) : party.definedNetworks;
    const users = usersOf(state, spec);
    return {
      ...party,
      ...(isJob && { id: name }),
      group: parentId(path),
      isJob,
      task: instance && probedTaskOf(instance),
      address: networks.length > 0 ? instance?.task?.ipAddresses[0]?.ipAddress : undefined,
      networks,
      isInternal: networks.length > 0 && isInternal(state.config, spec),
      isUnprivilegedOnHost: isOnHost(spec) && users.some((user) => user !== "root"),
      mayProbe: users.every((user) => mayExec(state, caller, spec, user)),
    };
  };
  const byAgent = new Map<string, AuthorizedSource>();
  for (const spec of specs)
    for (const instance of state.instances.ofApp(spec.id)) {
      const { agent, condition, goal } = instance;
      if (agent && condition === "Running" && goal === "Running" && byAgent.size < maxSources && !byAgent.has(agent.agentId))
        byAgent.set(agent.agentId, sourceOf(isJob ? spec : launchedAppOf(state, spec, instance), instance));
    }
  return ok(byAgent.size > 0 ? [...byAgent.values()] : [sourceOf(defined)]);
}

/** Returns the definition that the job's next run would have, followed by those of its active runs. */
export function specsOfJob(state: MarathonState, id: string): readonly App[] {
  const { jobs, config, root } = state;
  const job = jobs.jobs.get(id);
  return job
    ? [
        runSpecOf(
          job.base || jobs.marks.get(id)?.isOneOff ? job : withApp(state, job),
          runSpecId(id, "Next"),
          config,
          root.version,
        ),
        ...jobs.runs.ofJob(id).map(({ spec }) => spec),
      ]
    : [];
}

export function partyOf({ config }: MarathonState, app: App): Party {
  return {
    id: app.id,
    definedNetworks: config.network ? joinedNetworks(config, app).map(({ id }) => id) : [],
    withdrawn: withdrawnNetworks(config, app),
    isScaledToZero: app.instances === 0 && !app.onEveryAgent,
  };
}

export function isOnHost({ networks }: App): boolean {
  return networks.every(({ mode }) => mode === "host");
}

/** The containers of a pod share a network namespace, so any running one will do. */
export function probedTaskOf({ agent, task, condition }: Instance): ProbedTask | undefined {
  if (!agent || !task || condition !== "Running") return undefined;
  const { id } = task.containers?.find((container) => container.condition === "Running")?.task ?? task;
  return { agentId: agent.agentId, host: agent.host, taskId: id };
}

function usersOf({ config }: MarathonState, app: App): readonly string[] {
  const { user, pod } = app;
  return (pod?.containers.map((container) => container.user ?? pod.user) ?? [user]).map((one) =>
    userOf(one, defaultUserOf(app), config.mesosUser),
  );
}

/**
 * The agents trust Marathon, so it checks the permissions of `mesolite exec` itself. An ACL file that only Marathon reads has no
 * rules for them, so `permissive` applies only to a caller who could also change the app's command.
 */
function mayExec(state: MarathonState, caller: Caller, app: App, user: string): boolean {
  const { acls } = state.config;
  if (!acls) return true;
  const appId = aclIdOf(app.id);
  const permissive = acls.permissive && !forbidden(state, caller, "update_apps", appId);
  const viewer = new Viewer({ ...acls, permissive }, caller.principal);
  const policy = appPolicyOf(acls, appId)?.policy;
  // As on the agent, a rule for a group does not cover an administrator's task that runs as another user on the host.
  const isCovered = policy !== undefined && (!isOnHost(app) || allowsUser(policy, user));
  return (["launch_nested_container_sessions_as_user", "launch_nested_container_sessions_under_parent_with_user"] as const).every(
    (action) => viewer.may(action, user, { appId }) && (isCovered || viewer.may(action, user)),
  );
}
