/** Converts the cluster's users and roles to the ACL and credentials files of its daemons. */
import type { User } from "@mesolite/api";
import { blobPath } from "@mesolite/base";
import { type AclAction, aclActionNames, aclActions, type AclEntity } from "@mesolite/http-api";
import { userOf } from "./accounts.ts";
import { machinePrincipal, type MachineView, marathonPrincipal, rootPrincipal } from "./cluster-state.ts";
import { appPoliciesOf, patternsOf, teamNamesOf, teamsOf, withPoliciesFor } from "./team-groups.ts";

/** The objects on which each action is allowed. */
type Permissions = { readonly [A in AclAction]?: AclEntity };

type Grant = readonly [principals: readonly string[], Permissions];

function onEverything(actions: readonly AclAction[]): Permissions {
  return Object.fromEntries(actions.map((action) => [action, "ANY"]));
}

const adminPermissions = onEverything(aclActionNames);

const marathonPermissions: Permissions = {
  ...onEverything([
    "register_frameworks",
    "run_tasks",
    "reserve_resources",
    "create_volumes",
    "resize_volumes",
    "unreserve_resources",
    "destroy_volumes",
    "transfer_volumes",
    // Marathon finishes drains, after it has checked that the caller has these permissions too.
    "deactivate_agents",
    "reactivate_agents",
    "drain_agents",
    "mark_agents_gone",
    // Marathon reads the following for its own callers: in explanations, in dry runs and in the web UI.
    "view_frameworks",
    "view_tasks",
    "view_roles",
    "get_quotas",
    "view_containers",
    "access_sandboxes",
  ]),
  get_endpoints: ["/monitor/statistics"],
};

/**
 * The permissions of a machine's agent, DNS server and proxy. `reserve_resources`, which static reservations need, is missing
 * because it would also allow reserving the resources of every other agent.
 */
const machinePermissions: Permissions = {
  ...onEverything(["register_agents", "view_frameworks", "view_tasks", "fetch_certificate_keys"]),
  watch_services: ["dns", "proxy"],
  // The agent fetches artifacts for its tasks.
  view_marathon: ["artifacts"],
};

/** Every user can see the cluster as a whole. Tasks belong to Marathon's framework, so they are hidden unless it is visible. */
const clusterOverview: Permissions = {
  ...onEverything(["view_frameworks", "get_maintenance_schedules", "get_maintenance_statuses"]),
  get_endpoints: ["/metrics/snapshot", "/monitor/statistics", "/containers"],
  view_marathon: ["events", "metrics", "leader"],
};

const viewerPermissions: Permissions = {
  ...clusterOverview,
  ...onEverything(["view_apps", "view_tasks", "view_executors", "view_containers", "view_roles", "get_quotas"]),
  // A task can write its secrets to its logs and files. Without this rule, Marathon would serve those of every visible app.
  access_sandboxes: "NONE",
};

/** The deployer of a subgroup has no role, because a framework gets the policy and the volumes of the whole team. */
function rolesOf(user: User): readonly string[] {
  return teamNamesOf(user).filter((team) => user.groups.includes(`/${team}`));
}

/**
 * The master derives the permissions for tasks, reservations and volumes from the policy of the role. Rules for them would also
 * apply to the operator API, which ignores quota.
 */
function frameworkPermissions(user: User): Permissions {
  const roles = rolesOf(user);
  // The reservations of a role name its apps.
  const visible = ["*", ...teamNamesOf(user).flatMap(patternsOf)];
  const reading = { view_roles: visible, get_quotas: visible };
  if (roles.length === 0) return reading;
  return {
    ...reading,
    register_frameworks: roles.flatMap(patternsOf),
    teardown_frameworks: [user.name],
    ...readingTasks(roles.map((role) => `role:${role}`)),
  };
}

/** @param projects those of a limited token */
function deployerPermissions(user: User, projects: readonly string[] | undefined): Permissions {
  const [team] = teamNamesOf(user);
  const groups = projects?.map((name) => `/${team}/${name.replace("*", "%")}`) ?? user.groups;
  const apps = groups.flatMap((group) => (group.endsWith("%") ? group : patternsOf(group)));
  const roles = rolesOf(user).map((role) => `role:${role}`);
  const tasks = [...groups.map((group) => `group:${group}`), ...roles];
  return {
    ...frameworkPermissions(user),
    ...(roles.length > 0 && { teardown_frameworks: [user.name, ...roles] }),
    view_apps: apps,
    create_apps: apps,
    // The projects of a team share their image layers and uploaded files, which are named by their hashes.
    update_apps: projects ? [...apps, blobPath(`/${team}`, "%")] : apps,
    delete_apps: apps,
    ...readingTasks(tasks),
    launch_nested_container_sessions_as_user: tasks,
    launch_nested_container_sessions_under_parent_with_user: tasks,
    attach_containers_input: tasks,
    wait_nested_containers: tasks,
  };
}

function readingTasks(tasks: readonly string[]): Permissions {
  return { view_tasks: tasks, view_executors: tasks, view_containers: tasks, access_sandboxes: tasks };
}

/** Returns the `--acls` file of the masters, the agents and Marathon. */
export function renderAcls(view: Pick<MachineView, "users" | "teams" | "masters">): string {
  // A deployer whose group had no policy could run tasks as root.
  const [users, teams] = [view.users.map(userOf), withPoliciesFor(view.users, teamsOf(view))];
  const namesWith = (role: User["role"]): string[] => users.filter((user) => user.role === role).map(({ name }) => name);
  const deployers = users.filter(({ role }) => role === "deployer");
  const projects = new Map(view.users.map(({ name, token }) => [name, token?.projects]));
  const grants: readonly Grant[] = [
    [[...namesWith("admin"), ...view.masters.map(({ name }) => rootPrincipal(name))], adminPermissions],
    [[marathonPrincipal], marathonPermissions],
    [[machinePrincipal("%")], machinePermissions],
    [namesWith("viewer"), viewerPermissions],
    // One rule for all deployers keeps the file, which every daemon parses after each change, a third smaller.
    [namesWith("deployer"), clusterOverview],
    ...deployers.map((deployer) => [[deployer.name], deployerPermissions(deployer, projects.get(deployer.name))] as const),
    [namesWith("framework"), onEverything(["view_frameworks"])],
    ...users.filter(({ role }) => role === "framework").map((user) => [[user.name], frameworkPermissions(user)] as const),
  ];
  const rulesOf = (action: AclAction): readonly object[] =>
    grants.flatMap(([principals, { [action]: objects }]) => {
      if (objects === undefined || principals.length === 0) return [];
      const entity = typeof objects === "string" ? { type: objects } : { values: objects };
      return [{ principals: { values: principals }, [aclActions[action].member]: entity }];
    });
  const rules = Object.fromEntries(aclActionNames.map((action) => [action, rulesOf(action)]));
  return `${JSON.stringify({ permissive: false, app_policies: teams.flatMap(appPoliciesOf), ...rules })}\n`;
}
