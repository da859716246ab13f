/**
 * All actions that `--acls` can allow or deny, by their names in the ACL file: those of Mesos, plus Mesolite's own for Marathon.
 * One file can serve a whole cluster, because each daemon only applies the rules for its own actions.
 */

/**
 * The objects that the rules of an action apply to.
 *
 * - `role`: roles, where `eng/%` matches all roles below `eng`
 * - `app`: IDs of Marathon apps and groups, where `/eng/%` matches everything below `/eng`
 * - `name`: names, which are matched exactly
 * - `whole`: no specific object, so rules can only use ANY or NONE
 */
export interface AclObjects {
  /** The name of the rule's field that lists the objects. */
  readonly member: string;
  readonly kind: "role" | "app" | "name" | "whole";
  /** If set, `permissive` does not apply, so that an ACL file that predates the action grants it to no principal. */
  readonly needsRule?: true;
}

const roles: AclObjects = { member: "roles", kind: "role" };
const users: AclObjects = { member: "users", kind: "name" };
const anyUser: AclObjects = { member: "users", kind: "whole" };
const agents: AclObjects = { member: "agents", kind: "whole" };
const machines: AclObjects = { member: "machines", kind: "whole" };
const apps: AclObjects = { member: "apps", kind: "app" };
const parts: AclObjects = { member: "parts", kind: "name" };
const providers: AclObjects = { member: "resource_providers", kind: "whole" };

const table = {
  register_frameworks: roles,
  run_tasks: users,
  teardown_frameworks: { member: "framework_principals", kind: "name" },
  reserve_resources: roles,
  unreserve_resources: { member: "reserver_principals", kind: "name" },
  create_volumes: roles,
  destroy_volumes: { member: "creator_principals", kind: "name" },
  resize_volumes: roles,
  create_block_disks: roles,
  destroy_block_disks: roles,
  create_mount_disks: roles,
  destroy_mount_disks: roles,
  destroy_raw_disks: roles,
  get_quotas: roles,
  update_quotas: roles,
  update_weights: roles,
  get_endpoints: { member: "paths", kind: "name" },
  view_roles: roles,
  view_frameworks: users,
  view_tasks: users,
  view_executors: users,
  view_flags: { member: "flags", kind: "whole" },
  access_sandboxes: users,
  access_mesos_logs: { member: "logs", kind: "whole" },
  set_log_level: { member: "level", kind: "whole" },
  register_agents: agents,
  drain_agents: agents,
  deactivate_agents: agents,
  reactivate_agents: agents,
  mark_agents_gone: agents,
  update_maintenance_schedules: machines,
  get_maintenance_schedules: machines,
  get_maintenance_statuses: machines,
  start_maintenances: machines,
  stop_maintenances: machines,
  view_containers: users,
  attach_containers_input: users,
  attach_containers_output: users,
  launch_nested_containers_as_user: users,
  launch_nested_containers_under_parent_with_user: users,
  launch_nested_container_sessions_as_user: users,
  launch_nested_container_sessions_under_parent_with_user: users,
  kill_nested_containers: users,
  wait_nested_containers: users,
  remove_nested_containers: users,
  launch_standalone_containers: anyUser,
  kill_standalone_containers: anyUser,
  wait_standalone_containers: anyUser,
  remove_standalone_containers: anyUser,
  view_standalone_containers: anyUser,
  modify_resource_provider_configs: providers,
  mark_resource_providers_gone: providers,
  view_resource_providers: providers,
  prune_images: { member: "images", kind: "whole" },
  transfer_volumes: { member: "volumes", kind: "whole", needsRule: true },
  view_apps: apps,
  create_apps: apps,
  update_apps: apps,
  delete_apps: apps,
  view_marathon: parts,
  update_marathon: parts,
  watch_services: { member: "watcher_kinds", kind: "name" },
  fetch_certificate_keys: { member: "proxy_groups", kind: "name", needsRule: true },
} as const satisfies Readonly<Record<string, AclObjects>>;

export type AclAction = keyof typeof table;

export const aclActions: Readonly<Record<AclAction, AclObjects>> = table;

export const aclActionNames = Object.keys(table) as readonly AclAction[];

export function isAclAction(name: string): name is AclAction {
  return Object.hasOwn(table, name);
}

/** The master and agent paths that `get_endpoints` rules may list. */
export const aclPaths: readonly string[] = [
  "/containerizer/debug",
  "/containers",
  "/files/debug",
  "/logging/toggle",
  "/metrics/snapshot",
  "/monitor/statistics",
];

/** The objects that `view_marathon` and `update_marathon` rules may list. */
export const marathonParts = {
  view_marathon: ["events", "metrics", "leader", "config", "artifacts"],
  update_marathon: ["leader", "events", "config", "artifacts", "evacuations"],
} as const;
