/** Converts the cluster's users and roles to the ACL and credentials files of its daemons. */
import type { Machine, User } from "@mesolite/api";
import { type AclAction, aclActionNames, aclActions, type AclEntity, type AppPolicy } from "@mesolite/http-api";
import { machinePrincipal, type MachineView, marathonPrincipal, rootPrincipal, type UserRecord } from "./cluster-state.ts";
import { maxClockSkewMs } from "./machines.ts";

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
 * Returns one policy for each group that has a deployer. It allows only the Unix users that all deployers of the group and of its
 * ancestors have, because any other user would give one of them access to another team's tasks. The first matching policy
 * applies, so subgroups come before their parents.
 */
export function appPolicies(users: readonly User[]): readonly AppPolicy[] {
  const byGroup = new Map<string, (readonly string[])[]>();
  for (const { groups, runAs } of users) for (const group of groups) byGroup.set(group, [...(byGroup.get(group) ?? []), runAs]);
  return [...byGroup.keys()]
    .sort()
    .reverse()
    .map((group) => {
      const withAncestors = group.split("/").map((_, index, segments) => segments.slice(0, index + 1).join("/"));
      const lists = withAncestors.flatMap((id) => byGroup.get(id) ?? []);
      const shared = lists.reduce((common, list) => common.filter((user) => list.includes(user)));
      return { name: `the role deployer in the group ${group}`, apps: patternsOf(group), users: shared.toSorted() };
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
    // One rule for all deployers keeps the file, which every daemon parses after each change, a third smaller.
    [namesWith("deployer"), clusterOverview],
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

interface Accounts {
  readonly users: readonly UserRecord[];
  /** The password hashes of Marathon and of the masters' local administrators. */
  readonly serviceHashes: ByPrincipal;
}

/** Values by principal. */
type ByPrincipal = Readonly<Record<string, string>>;

/**
 * Returns the credentials file of a machine's agent, which accepts only the agent passwords for its address.
 * @param machineKey the public key of the agent's own machine
 */
export function renderAgentCredentials(
  { users, serviceKeys }: Pick<MachineView, "users" | "serviceKeys">,
  machineKey: ByPrincipal,
  { ip, joinedAtMs }: Pick<Machine, "ip" | "joinedAtMs">,
): string {
  const scope = { ip, not_before: Math.floor((joinedAtMs - maxClockSkewMs) / 1_000) };
  const keys = [...users.map(({ name, publicKey }) => [name, publicKey]), ...Object.entries({ ...serviceKeys, ...machineKey })];
  const credentials = keys.flatMap(([principal, key]) => (key === undefined ? [] : [{ principal, public_key: key, ...scope }]));
  return `${JSON.stringify({ credentials }, undefined, 2)}\n`;
}

/**
 * Returns the credentials file of Marathon, which contains only hashes.
 * @param machineHashes the password hashes of all machines, whose DNS servers and proxies call Marathon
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
