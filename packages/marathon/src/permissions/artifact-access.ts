/** Authorizes access to artifacts. A path that an app policy covers belongs to that policy's team, like an app with that ID. */
import { outputsPath } from "@mesolite/api";
import { type FetchOwner, parseRunPrincipal } from "@mesolite/base";
import { appPolicyOf, coversApp, decide, policyOfRole } from "@mesolite/http-api";
import { hasLiveTask } from "../model/instance.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { aclIdOf, type Caller, forbidden, inOwnGroup } from "./permissions.ts";

export type ArtifactAction = "list" | "read" | "write";

interface AclState {
  readonly config: Pick<MarathonState["config"], "acls" | "principal">;
  readonly frameworkId: string | undefined;
  readonly instances: { get(instanceId: string): { readonly appId: string } | undefined };
}

/** A file may contain secrets, so reading a team's file takes the permission to deploy an app that could fetch it. */
export function forbiddenArtifact(state: AclState, caller: Caller, action: ArtifactAction, path: string): Forbidden | undefined {
  const { acls } = state.config;
  const onStore = action === "write" ? "update_marathon" : "view_marathon";
  const denial = forbidden(state, caller, onStore, "artifacts");
  if (!denial || !acls?.appPolicies?.length) return denial;
  const isDeniedByRule = decide(acls, { principal: caller.principal, action: onStore, object: "artifacts" }).rule !== undefined;
  if (isDeniedByRule) return denial;
  if (appPolicyOf(acls, path) && !forbidden(state, caller, action === "list" ? "view_apps" : "update_apps", path))
    return undefined;
  const own = action === "write" ? inOwnGroup(state, caller, "update_apps", path) : undefined;
  const hint = own === undefined ? "" : `. Use a path in your group, such as '${own}'`;
  return {
    ...denial,
    message: `Only administrators and the deployers of its group may ${action} this artifact (${denial.message})${hint}`,
  };
}

/**
 * A task under an app policy may fetch only its team's files. Any other task of Marathon can access the agent's credential anyway.
 * Any other framework has the access of its principal.
 */
export function forbiddenArtifactFetch(state: AclState, agent: Caller, owner: FetchOwner, path: string): Forbidden | undefined {
  const { acls } = state.config;
  // Without authentication, the task could download the file itself.
  if (!acls || agent.principal === undefined) return undefined;
  const denial = { kind: "forbidden", message: "A task can fetch only the artifacts of its own team" } as const;
  if (owner.frameworkId !== state.frameworkId) {
    const policies = owner.roles.flatMap((role) => policyOfRole(acls, role)?.policy ?? []);
    const parent = parseRunPrincipal(owner.principal)?.parent;
    // The framework of a run outside the teams has the access of that run.
    if (policies.length === 0 && parent !== undefined && parent === state.config.principal) return undefined;
    if (policies.length === 0) return forbiddenArtifact(state, owner, "read", path);
    return policies.some(({ apps }) => coversApp(apps, path)) ? undefined : denial;
  }
  // The ID of a custom executor has this prefix, but so may the ID of an app.
  const [instance] = [owner.executorId, owner.executorId.replace(/^marathon-/, "")].flatMap(
    (id) => state.instances.get(instanceIdOfTask(id) ?? "") ?? [],
  );
  if (!instance) return denial;
  const policy = appPolicyOf(acls, aclIdOf(instance.appId))?.policy;
  if (!policy || (policy.unrestricted && policy.role === undefined)) return undefined;
  const team = policy.role === undefined ? undefined : policyOfRole(acls, policy.role)?.policy;
  return coversApp([...policy.apps, ...(team?.apps ?? [])], path) ? undefined : denial;
}

/** Whether the path is where a task that is running now stores its outputs. An agent may write nothing else. */
export function isOutputOf({ frameworkId, instances, jobs }: MarathonState, owner: FetchOwner, path: string): boolean {
  const instance = owner.frameworkId === frameworkId ? instances.get(instanceIdOfTask(owner.executorId) ?? "") : undefined;
  const run = instance?.task?.id === owner.executorId && hasLiveTask(instance) ? jobs.runs.get(instance.appId)?.run : undefined;
  return !!run?.job.run.outputs && path === outputsPath(run.job.id, run.repeats ?? run.id, instance?.number ?? 0);
}
