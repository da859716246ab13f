/** The error messages of policies. For a team, they end with the command that grants the missing permission. */
import { oneLine, shellWord } from "@mesolite/base";
import type { FoundPolicy } from "./app-policy.ts";
import type { AppPolicy } from "./decide.ts";
import { allowedValues, choosesContainerUser, type HostAccess, isListed } from "./host-access.ts";

type Rule = HostAccess["rule"] | "container_root" | "hosts" | "shared_hosts" | "listen_ports" | "virtual_ips";

/** What each rule permits, and its option of `mesolite team set`. */
const permissions: Readonly<Record<Rule, readonly [action: string, option: string]>> = {
  users: ["run tasks as this user", "--run-as"],
  container_root: ["choose the user inside a container", "--container-root"],
  host_paths: ["mount this path of the machine", "--host-path"],
  read_only_host_paths: ["read this path of the machine", "--read-only-host-path"],
  local_fetches: ["fetch this file from the machine's disk", "--local-fetch"],
  external_volumes: ["use this external volume", "--external-volume"],
  docker_parameters: ["use this Docker option, which reaches beyond the container", "--docker-parameter"],
  networks: ["join this network", "--network"],
  privileged: ["run privileged containers", "--privileged"],
  custom_executors: ["run custom executors", "--custom-executors"],
  hosts: ["use this host name", "--host"],
  shared_hosts: ["share this host name", "--shared-host"],
  listen_ports: ["use this port of the proxies", "--listen-port"],
  virtual_ips: ["use this virtual IP", "--virtual-ip"],
};

/** Explains the result of `deniedAccess`. The text starts with the field. */
export function accessDenialText(found: FoundPolicy, access: HostAccess): string {
  const { policy } = found;
  const { rule, field, value } = access;
  const subject = `${field} ${value === "" ? "is not set" : `is ${JSON.stringify(oneLine(value, 200))}`}`;
  if (rule.endsWith("host_paths") && !value.startsWith("/") && policy.team !== undefined)
    return `${subject}, but a path inside a volume or the sandbox could be a symbolic link to the machine's files. Mount a whole persistent volume`;
  if (access.isSaved && isListed(policy, access))
    return `${subject}, but a host path with backups must be allowed by its exact name. ${grantText(found, rule, value)}`;
  if (choosesContainerUser(access) && policy.container_root)
    return (
      `${subject}, but a container that shares the machine's network, namespaces or directories can run only as ` +
      `${policy.users?.join(", ")}. Use a bridge network and persistent volumes, or remove the setting`
    );
  if (choosesContainerUser(access) && policy.team !== undefined)
    return `${subject}, but ${limitText(found, "container_root", policy.users ?? [], value)}`;
  if (rule === "networks" && value.startsWith("/"))
    return `${subject}, but that network belongs to another group. ${grantText(found, rule, value)}`;
  return `${subject}, but ${limitText(found, rule, allowedValues(policy, rule), value)}`;
}

/** Says that a rule does not allow a value. */
export function limitText(found: FoundPolicy, rule: Rule, allowed: readonly string[], value: string): string {
  const { name = `"${rule}" of policy ${found.number} in app_policies`, team } = found.policy;
  const list = allowed.join(", ");
  if (team === undefined) return `${name} ${list === "" ? "does not allow it" : `allows only: ${list}`}`;
  return `the team ${team} may not ${permissions[rule][0]}${list && ` (allowed: ${list})`}. ${grantText(found, rule, value)}`;
}

/** Says how an administrator adds a value to a rule. */
export function grantText({ policy, number }: FoundPolicy, rule: Rule, value: string): string {
  return policy.team === undefined
    ? `An administrator can allow it with "${rule}" in ${policy.name ?? `policy ${number} of app_policies`}`
    : `An administrator can allow it with: mesolite team set ${policy.team} ${optionsOf(policy, rule, value).join(" ")}`;
}

/** A rejected setting. */
export interface Denial {
  readonly message: string;
  readonly access?: Pick<HostAccess, "rule" | "value">;
}

/** Returns a line for each denial, and one command for all, because a second command would replace the lists of the first. */
export function denialsText(found: FoundPolicy, denials: readonly Denial[]): string {
  const { policy } = found;
  const options = new Set<string>();
  const lines = denials.map(({ message, access }) => {
    if (!access || policy.team === undefined || denials.length === 1) return message;
    const grant = `. ${grantText(found, access.rule, access.value)}`;
    if (!message.endsWith(grant)) return message;
    for (const option of optionsOf(policy, access.rule, access.value)) options.add(option);
    return message.slice(0, -grant.length);
  });
  if (options.size > 0)
    lines.push(`An administrator can allow it with: mesolite team set ${policy.team} ${[...options].join(" ")}`);
  return lines.join("\n");
}

/** An option replaces the whole list, so the command repeats the current entries. */
function optionsOf(policy: AppPolicy, rule: Rule, value: string): readonly string[] {
  const [, option] = permissions[rule];
  if (rule === "container_root" || rule === "privileged" || rule === "custom_executors") return [option];
  // A list of only network IDs keeps the other networks.
  const isReplaced = (entry: string): boolean => entry.startsWith("/") || !value.startsWith("/");
  const current = rule === "networks" ? allowedValues(policy, rule).filter(isReplaced) : (policy[rule] ?? []);
  const added = rule === "local_fetches" ? value.replace(/^file:\/\/(localhost)?/i, "") : value;
  return [...current, oneLine(added, 200)].map((entry) => `${option} ${shellWord(entry)}`);
}
