import { err, ok, type Result } from "@mesolite/base";
import { validateRole } from "@mesolite/resources";
import { appProblem, isRecord, isStringArray, unknownMemberIn } from "./acl-syntax.ts";
import type { AppPolicy } from "./decide.ts";

type Check = (entry: string) => string | undefined;

const userProblem: Check = (user) =>
  user === "%" || /^[^%*\s]+$/.test(user) ? undefined : 'expected a name, a number, or "%" for any';

const pathProblem: Check = (path) =>
  path === "%" || (/^\/[^%*]*$|^(\/[^%*/]+)*\/%$/.test(path) && !path.split("/").includes(".."))
    ? undefined
    : 'expected an absolute path, "/DIRECTORY/%" for everything below it, or "%" for any';

const nameProblem: Check = (name) =>
  /^[^%*]+%?$|^%$/.test(name) ? undefined : 'expected a name; the only wildcard is a "%" at its end';

const hostProblem: Check = (entry) =>
  /^(%|(%\.)?[a-z0-9_-]+(\.[a-z0-9_-]+)*)(\/[^/%*\s]+)*$/.test(entry)
    ? undefined
    : 'expected a lowercase host name, "%.DOMAIN" for every name below a domain, or "%" for any, optionally followed by a path';

const portProblem: Check = (entry) => {
  const [first = 0, last = first] = /^\d+(-\d+)?$/.test(entry) ? entry.split("-").map(Number) : [];
  return entry === "%" || (first >= 1 && first <= last && last <= 65_535)
    ? undefined
    : 'expected a port such as "8080", a range such as "10000-10100", or "%" for any';
};

const lists: Readonly<Record<string, Check>> = {
  apps: appProblem,
  users: userProblem,
  host_paths: pathProblem,
  read_only_host_paths: pathProblem,
  local_fetches: pathProblem,
  external_volumes: nameProblem,
  docker_parameters: nameProblem,
  networks: nameProblem,
  hosts: hostProblem,
  // An entry with `*` shares only that wildcard route, not the hosts that it matches.
  shared_hosts: (entry) => hostProblem(entry.replace(/^\*/, "%")),
  listen_ports: portProblem,
  virtual_ips: nameProblem,
};
const switches: readonly string[] = [
  "privileged",
  "custom_executors",
  "container_root",
  "private_tmp",
  "preemptible",
  "unrestricted",
  "enforces_disk_limit",
];
const texts: readonly string[] = ["name", "team", "role", "default_user"];

/** Parses the `app_policies` field of an ACL file. */
export function parseAppPolicies(listed: unknown): Result<readonly AppPolicy[]> {
  if (!Array.isArray(listed)) return err('"app_policies" must be a list of policies');
  for (const [index, policy] of listed.entries()) {
    const problem = policyProblem(policy);
    if (problem !== undefined) return err(`policy ${index + 1} of "app_policies": ${problem}`);
  }
  return ok(listed as AppPolicy[]);
}

/** Returns the reason why a value is not a valid policy. */
export function policyProblem(policy: unknown): string | undefined {
  if (!isRecord(policy)) return 'expected an object, such as {"apps":["/eng/%"],"users":["eng"]}';
  const problem =
    unknownMemberIn(policy, [...Object.keys(lists), ...switches, ...texts, "task_limits"]) ??
    Object.entries(policy)
      .map(([name, value]) => memberProblem(name, value))
      .find((found) => found !== undefined);
  if (problem !== undefined) return problem;
  const {
    name: _name,
    team: _team,
    shared_hosts: _shared,
    role,
    preemptible,
    apps,
    unrestricted,
    ...limits
  } = policy as Partial<AppPolicy>;
  if (!apps?.length) return '"apps" must list at least one id, such as "/eng/%"';
  if (role !== undefined && (role === "*" || validateRole(role) !== undefined))
    return `"role" must be the name of a role, not ${JSON.stringify(role)}`;
  if (preemptible && role === undefined) return '"preemptible" requires "role"';
  if (!unrestricted) return usersProblem(limits);
  const [limit] = Object.keys(limits);
  return limit === undefined ? undefined : `"unrestricted" cannot be combined with "${limit}"`;
}

function usersProblem({ users = [], default_user, container_root }: Partial<AppPolicy>): string | undefined {
  if (users.length === 0) return '"users" must list at least one user, or "%" for any';
  if (default_user === undefined) return container_root ? '"container_root" requires "default_user"' : undefined;
  const isAllowed = !/[%*\s]/.test(default_user) && (users.includes(default_user) || users.includes("%"));
  return isAllowed ? undefined : '"default_user" must be one of "users"';
}

function memberProblem(name: string, value: unknown): string | undefined {
  if (texts.includes(name))
    return typeof value === "string" && value !== "" ? undefined : `"${name}" must be a string that is not empty`;
  if (name === "task_limits")
    return isRecord(value) && Object.values(value).every((limit) => typeof limit === "number" && limit >= 0)
      ? undefined
      : '"task_limits" must give an amount for each resource, such as {"cpus":8,"mem":4096}';
  const check = lists[name];
  if (!check) return typeof value === "boolean" ? undefined : `"${name}" must be true or false`;
  if (!isStringArray(value)) return `"${name}" must be a list of strings`;
  const invalid = value.find((entry) => check(entry) !== undefined);
  return invalid === undefined ? undefined : `"${name}" contains the invalid value ${JSON.stringify(invalid)}: ${check(invalid)}`;
}
