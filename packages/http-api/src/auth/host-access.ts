/** Judges what a task uses on an agent against a policy. Marathon checks definitions with it, and the master checks tasks. */
import type { AppPolicy } from "./decide.ts";
import { isHarmlessParameter } from "./harmless-parameters.ts";

export interface HostAccess {
  /** The policy rule that can allow this access. */
  readonly rule:
    | "users"
    | "host_paths"
    | "read_only_host_paths"
    | "local_fetches"
    | "external_volumes"
    | "docker_parameters"
    | "networks"
    | "privileged"
    | "custom_executors";
  /** The path of the field, as in validation errors. */
  readonly field: string;
  /** Empty if the field is not set. A Docker parameter is `KEY=VALUE`. */
  readonly value: string;
  /** Set for the user of a container that has an image. */
  readonly hasImage?: boolean;
  /** Set for a host path with backups, which the agent reads and replaces as root. */
  readonly isSaved?: boolean;
}

/** Every task may read the time zone of its machine. */
const timeZonePaths: ReadonlySet<string> = new Set(["/etc/localtime", "/etc/timezone"]);

/**
 * Returns the first access that a policy does not allow.
 * @param accesses everything that one task or task group uses, including its network even if that is the default
 */
export function deniedAccess(policy: AppPolicy, accesses: readonly HostAccess[]): HostAccess | undefined {
  return deniedAccesses(policy, accesses)[0];
}

export function deniedAccesses(policy: AppPolicy, accesses: readonly HostAccess[]): readonly HostAccess[] {
  if (policy.unrestricted) return [];
  const mayBeRoot = allowsContainerRoot(policy, accesses);
  return accesses.filter((access) => {
    if (isListed(policy, access)) return access.isSaved === true && exposesHostToRoot(policy, access);
    if (access.rule === "read_only_host_paths" && timeZonePaths.has(access.value)) return false;
    if (access.rule === "users" && access.value === "") return policy.default_user === undefined;
    if (mayBeRoot && choosesContainerUser(access)) return false;
    if (access.rule !== "docker_parameters") return true;
    const [key, value] = splitParameter(access.value);
    // The image could map an allowed name to any ID, and a command cannot take the user of its task instead.
    if (key === "exec-user") return !policy.users?.includes("%");
    return isUserParameter(key) ? !isListed(policy, { rule: "users", value }) : !isHarmlessParameter(key, value);
  });
}

/** Whether the images of a task may run as any user, including root. */
export function allowsContainerRoot(policy: AppPolicy, accesses: readonly HostAccess[]): boolean {
  return policy.container_root === true && !accesses.some((access) => exposesHostToRoot(policy, access));
}

/** Whether an access, even an allowed one, would let root in the container act as root on the agent. */
function exposesHostToRoot(policy: AppPolicy, { rule, value }: HostAccess): boolean {
  if (rule === "networks") return value === "host";
  // Below a directory that a task can write, a path can be a symbolic link to anywhere.
  if (rule === "host_paths" || rule === "read_only_host_paths")
    return (
      isListed(policy, { rule, value }) &&
      !allowedValues(policy, rule).some((entry) => !entry.endsWith("%") && allows(rule, entry, value))
    );
  if (rule !== "docker_parameters" || !isListed(policy, { rule, value })) return false;
  const [key, text] = splitParameter(value);
  return /^(net|network|pid|ipc|cgroupns|v|volume|volumes-from|mount)$/.test(key) && !isHarmlessParameter(key, text);
}

/** Whether an access selects a user or a group inside a container. */
export function choosesContainerUser({ rule, value, hasImage = false }: HostAccess): boolean {
  return rule === "users" ? hasImage : rule === "docker_parameters" && /^(u|user|exec-user|group-add)=/.test(value);
}

export function isUserParameter(key: string): boolean {
  return key === "user" || key === "u";
}

function splitParameter(parameter: string): readonly [key: string, value: string] {
  const equals = parameter.indexOf("=");
  return [parameter.slice(0, equals), parameter.slice(equals + 1)];
}

/**
 * The volume options that are always safe, because they only set the size and file system of a volume. Other options can be
 * dangerous: for example, the `device` option of Docker's local driver can mount any path on the agent.
 */
export const harmlessVolumeOptions: ReadonlySet<string> = new Set(["size", "volumetype", "iops", "newfstype", "overwritefs"]);

/** A label changes the files of a host path, even a read-only one. With shared propagation, a container mounts on the machine. */
export function bindOptionAccess(options: readonly string[] = [], hostPath: string | undefined, field: string): HostAccess[] {
  return options.flatMap((option): HostAccess | [] => {
    if (!hostPath?.startsWith("/") || option.endsWith("slave")) return [];
    return option.endsWith("shared")
      ? { rule: "privileged", field, value: option }
      : { rule: "host_paths", field, value: hostPath };
  });
}

/** Follows the agent's logic: after whitespace is trimmed, a URI is a local file if its scheme is `file` or it has no scheme. */
export function isLocalFetch(uri: string): boolean {
  return !/^(?!file:)[a-z][a-z0-9+.-]*:\/\//i.test(uri.trim());
}

/** Returns the values that a rule allows. A boolean rule that is set to true is represented as the wildcard `%`. */
export function allowedValues(policy: AppPolicy, rule: HostAccess["rule"]): readonly string[] {
  if (rule === "privileged" || rule === "custom_executors") return policy[rule] ? ["%"] : [];
  if (rule === "read_only_host_paths") return [...(policy[rule] ?? []), ...(policy.host_paths ?? [])];
  return policy[rule] ?? (rule === "networks" ? ["host", "container/bridge"] : []);
}

/** Whether an entry of the rule matches the value. */
export function isListed(policy: AppPolicy, { rule, value }: Pick<HostAccess, "rule" | "value">): boolean {
  // For networks, `%` stands for all Docker networks. The networks of all groups are `/%`.
  const isNetworkId = rule === "networks" && value.startsWith("/");
  return allowedValues(policy, rule).some((entry) => (entry === "%" ? !isNetworkId : allows(rule, entry, value)));
}

function allows(rule: HostAccess["rule"], entry: string, value: string): boolean {
  switch (rule) {
    case "host_paths":
    case "read_only_host_paths":
      return matches(normalizePath(entry), normalizePath(value));
    case "local_fetches":
      return matches(normalizePath(entry), normalizePath(value.replace(/^file:\/\/(localhost)?(?=\/)/i, "")));
    case "external_volumes":
      // A wildcard does not match a volume name with special characters, because some volume drivers parse mount options from
      // such a name.
      return entry === value || (/^[\w.-]+$/.test(value) && matches(entry, value));
    case "docker_parameters":
      return matches(entry, entry.includes("=") ? value : value.slice(0, value.indexOf("=")));
    default:
      return matches(entry, value);
  }
}

/** A `%` at the end of an entry matches any suffix, unless the value contains a `..` path segment. */
function matches(entry: string, value: string): boolean {
  if (!entry.endsWith("%")) return entry === value;
  return value.startsWith(entry.slice(0, -1)) && !/(^|[/=])\.\.($|[/:,])/.test(value);
}

/** Removes `.` segments and repeated or trailing slashes from an absolute path. */
function normalizePath(path: string): string {
  const segments = path.split("/").filter((segment) => segment !== "" && segment !== ".");
  return path.startsWith("/") ? `/${segments.join("/")}` : path;
}
