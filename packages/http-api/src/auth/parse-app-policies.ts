import { err, ok, type Result } from "@mesolite/base";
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
  listen_ports: portProblem,
  virtual_ips: nameProblem,
};
const switches: readonly string[] = ["privileged", "custom_executors", "unrestricted"];

/** Parses the `app_policies` field of an ACL file. */
export function parseAppPolicies(listed: unknown): Result<readonly AppPolicy[]> {
  if (!Array.isArray(listed)) return err('"app_policies" must be a list of policies');
  for (const [index, policy] of listed.entries()) {
    const problem = policyProblem(policy);
    if (problem !== undefined) return err(`policy ${index + 1} of "app_policies": ${problem}`);
  }
  return ok(listed as AppPolicy[]);
}

function policyProblem(policy: unknown): string | undefined {
  if (!isRecord(policy)) return 'expected an object, such as {"apps":["/eng/%"],"users":["eng"]}';
  const problem =
    unknownMemberIn(policy, [...Object.keys(lists), ...switches, "name"]) ??
    Object.entries(policy)
      .map(([name, value]) => memberProblem(name, value))
      .find((found) => found !== undefined);
  if (problem !== undefined) return problem;
  const { name: _, apps, unrestricted, ...limits } = policy as Partial<AppPolicy>;
  if (!apps?.length) return '"apps" must list at least one id, such as "/eng/%"';
  if (!unrestricted) return limits.users?.length ? undefined : '"users" must list at least one user, or "%" for any';
  const [limit] = Object.keys(limits);
  return limit === undefined ? undefined : `"unrestricted" cannot be combined with "${limit}"`;
}

function memberProblem(name: string, value: unknown): string | undefined {
  if (name === "name") return typeof value === "string" && value !== "" ? undefined : '"name" must be a string that is not empty';
  const check = lists[name];
  if (!check) return typeof value === "boolean" ? undefined : `"${name}" must be true or false`;
  if (!isStringArray(value)) return `"${name}" must be a list of strings`;
  const invalid = value.find((entry) => check(entry) !== undefined);
  return invalid === undefined ? undefined : `"${name}" contains the invalid value ${JSON.stringify(invalid)}: ${check(invalid)}`;
}
