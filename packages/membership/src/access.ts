/** Converts the cluster's users and roles to the ACL and credentials files of its daemons. */
import type { User } from "@mesolite/api";
import { type AclAction, aclActionNames, aclActions, type AclEntity, type AppPolicy } from "@mesolite/http-api";
import { machinePrincipal, type MachineView, marathonPrincipal, rootPrincipal } from "./cluster-state.ts";

/** The objects on which each action is allowed. */
type Permissions = { readonly [A in AclAction]?: AclEntity };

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
};

/** Every user can see the cluster as a whole. Tasks belong to Marathon's framework, so they are hidden unless it is visible. */
const clusterOverview: Permissions = {
  ...onEverything(["view_frameworks", "view_roles", "get_quotas", "get_maintenance_schedules", "get_maintenance_statuses"]),
  get_endpoints: ["/metrics/snapshot", "/monitor/statistics", "/containers"],
  view_marathon: ["events", "metrics", "leader"],
};

const viewerPermissions: Permissions = {
  ...clusterOverview,
  ...onEverything(["view_apps", "view_tasks", "view_executors", "view_containers"]),
  // A task can write its secrets to its logs and files. Without this rule, Marathon would serve those of every visible app.
  access_sandboxes: "NONE",
};

/** Masters and agents know nothing about groups, so they recognize a deployer's tasks by their Unix users. */
function deployerPermissions({ groups, runAs }: User): Permissions {
  const apps = groups.flatMap(patternsOf);
  return {
    ...clusterOverview,
    view_apps: apps,
    create_apps: apps,
    update_apps: apps,
    delete_apps: apps,
    view_tasks: runAs,
    view_executors: runAs,
    view_containers: runAs,
    access_sandboxes: runAs,
    launch_nested_container_sessions_as_user: runAs,
    launch_nested_container_sessions_under_parent_with_user: runAs,
    attach_containers_input: runAs,
    wait_nested_containers: runAs,
  };
}

function patternsOf(group: string): readonly string[] {
  return [group, `${group}/%`];
}

/**
 * Returns one policy for each group that has a deployer. It allows the Unix users of all deployers that can change the group. The
 * first matching policy applies, so subgroups come before their parents.
 */
function appPolicies(deployers: readonly User[]): readonly AppPolicy[] {
  const usersByGroup = new Map<string, readonly string[]>();
  for (const { groups, runAs } of deployers)
    for (const group of groups) usersByGroup.set(group, [...(usersByGroup.get(group) ?? []), ...runAs]);
  return [...usersByGroup.keys()]
    .sort()
    .reverse()
    .map((group) => {
      const withAncestors = group.split("/").map((_, index, segments) => segments.slice(0, index + 1).join("/"));
      return { apps: patternsOf(group), users: [...new Set(withAncestors.flatMap((id) => usersByGroup.get(id) ?? []))].sort() };
    });
}

/** Returns the `--acls` file of the masters, the agents and Marathon. */
export function renderAcls({ users, masters }: Pick<MachineView, "users" | "masters">): string {
  const namesWith = (role: User["role"]): string[] => users.filter((user) => user.role === role).map(({ name }) => name);
  const deployers = users.filter(({ role }) => role === "deployer");
  const grants: readonly (readonly [principals: readonly string[], Permissions])[] = [
    [[...namesWith("admin"), ...masters.map(({ name }) => rootPrincipal(name))], adminPermissions],
    [[marathonPrincipal], marathonPermissions],
    [[machinePrincipal("%")], machinePermissions],
    [namesWith("viewer"), viewerPermissions],
    ...deployers.map((deployer) => [[deployer.name], deployerPermissions(deployer)] as const),
  ];
  const rulesOf = (action: AclAction): readonly object[] =>
    grants.flatMap(([principals, { [action]: objects }]) => {
      if (objects === undefined || principals.length === 0) return [];
      const entity = typeof objects === "string" ? { type: objects } : { values: objects };
      return [{ principals: { values: principals }, [aclActions[action].member]: entity }];
    });
  const rules = Object.fromEntries(aclActionNames.map((action) => [action, rulesOf(action)]));
  return `${JSON.stringify({ permissive: false, app_policies: appPolicies(deployers), ...rules })}\n`;
}

type Accounts = Pick<MachineView, "users" | "serviceHashes">;

/** Values by principal. */
type ByPrincipal = Readonly<Record<string, string>>;

/**
 * Returns the credentials file of the agent and Marathon, which contains only hashes.
 * @param machineHashes on a master machine, the password hashes of all machines, whose DNS servers and proxies call Marathon
 */
export function renderHttpCredentials(view: Accounts, machineHashes: ByPrincipal = {}): string {
  return renderCredentials({ ...hashesOf(view), ...machineHashes }, {});
}

/**
 * Returns the credentials file of the master.
 * @param plainSecrets the passwords of all machines. CRAM-MD5, with which agents authenticate, cannot use a hash
 */
export function renderMasterCredentials(view: Accounts, plainSecrets: ByPrincipal): string {
  return renderCredentials(hashesOf(view), plainSecrets);
}

function hashesOf({ users, serviceHashes }: Accounts): ByPrincipal {
  return { ...Object.fromEntries(users.map(({ name, passwordSha256 }) => [name, passwordSha256])), ...serviceHashes };
}

function renderCredentials(hashes: ByPrincipal, secrets: ByPrincipal): string {
  const credentials = [
    ...Object.entries(secrets).map(([principal, secret]) => ({ principal, secret })),
    ...Object.entries(hashes)
      .filter(([principal]) => !Object.hasOwn(secrets, principal))
      .map(([principal, hash]) => ({ principal, secret_sha256: hash })),
  ];
  return `${JSON.stringify({ credentials }, undefined, 2)}\n`;
}
