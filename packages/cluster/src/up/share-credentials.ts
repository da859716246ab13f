import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AclAction, type Acls, allowsAll, type Credential, parseAcls, parseCredentials } from "@mesolite/http-api";
import { forbiddenToWatch } from "@mesolite/marathon";
import { readTextFile } from "@mesolite/runtime";
import { type ServiceName, serviceNamed, services } from "../services.ts";
import type { ServiceFlags } from "./up-options.ts";

/**
 * Adds the flags with which the daemons authenticate to each other.
 * @param dir the directory for their credential files
 * @param disabled the optional services that do not run
 */
export function shareCredentials(flags: ServiceFlags, dir: string, disabled: readonly ServiceName[] = []): ServiceFlags {
  return addClientCredentials(shareMasterCredentials(flags, dir), dir, disabled);
}

/**
 * Applies the master's --credentials to the whole `up` cluster. Agents accept the same credentials, and so does Marathon if the
 * master requires HTTP authentication. Agents and Marathon also authenticate to the master as principals from that file. Flags
 * that the user sets explicitly for agents or Marathon take precedence.
 * @param dir the directory in which to write the agents' credential file. They need their own file, because it must contain only
 * one credential
 */
function shareMasterCredentials(flags: ServiceFlags, dir: string): ServiceFlags {
  const path = pathOf(flags.master, "credentials");
  if (path === undefined) return flags;
  const has = (args: readonly string[], name: RegExp): boolean => args.some((arg) => name.test(arg));
  const login = has(flags.marathon, /^--(disable_)?mesos_authentication/) ? undefined : credentialOf("marathon", path);
  const sharesUsers = requiresHttpAuth(flags.master) && !has(flags.marathon, /^--http_credentials/);
  const agentsMustAuthenticate = has(flags.master, /^--authenticate_(agents|slaves)\b/i) && !has(flags.agent, /^--credential=/i);
  const agentCredential = agentsMustAuthenticate ? credentialOf("agent", path) : undefined;
  return {
    ...flags,
    agent: [
      ...flags.agent,
      ...(has(flags.agent, /^--http_credentials=/i) ? [] : [`--http_credentials=${path}`]),
      ...(agentCredential ? [`--credential=${saved(agentCredential, join(dir, "agent-credential.json"))}`] : []),
    ],
    marathon: [
      ...flags.marathon,
      ...(sharesUsers ? [`--http_credentials_file=${path}`] : []),
      ...(login ? [`--mesos_authentication_principal=${login.principal}`, `--mesos_authentication_secret=${login.secret}`] : []),
    ],
  };
}

/**
 * Gives each optional service a credential for the master (--credential) and for Marathon (--marathon_credential), if it has that
 * flag and the user has not set it. A service uses the principal of its own name if there is one.
 *
 * A daemon that accepts only tokens gets generated passwords, because a token would expire, and `up` may not have the key that
 * signs one.
 */
function addClientCredentials(flags: ServiceFlags, dir: string, disabled: readonly ServiceName[]): ServiceFlags {
  const clients = services.filter(({ name, up }) => up.optional && !disabled.includes(name));
  const clientsWithout = (flag: string): readonly ServiceName[] =>
    clients.filter(({ name }) => hasFlag(name, flag) && valueOf(flags[name], flag) === undefined).map(({ name }) => name);
  const result = { ...flags };
  let masterFile = pathOf(flags.master, "credentials");
  // Agents and scheduler drivers cannot use tokens. If they must authenticate, the master reports the missing --credentials.
  const needsUserFile = isEnabled(flags.master, /authenticate_(agents|slaves|frameworks)/);
  if (masterFile === undefined && hasTokenKeys(flags.master) && requiresHttpAuth(flags.master) && !needsUserFile) {
    masterFile = withPasswords(join(dir, "master-service-credentials"), clientsWithout("credential"));
    if (masterFile !== undefined) result.master = [...flags.master, `--credentials=${masterFile}`];
  }
  const inline = inlineCredential(valueOf(flags.marathon, "http_credentials"));
  let marathonFile = pathOf(flags.marathon, "http_credentials_file");
  if (marathonFile === undefined && inline === undefined && hasTokenKeys(flags.marathon)) {
    marathonFile = withPasswords(join(dir, "service-credentials"), [
      ...clientsWithout("marathon_credential"),
      ...(valueOf(flags.agent, "marathon_credential") === undefined ? ["agent"] : []),
    ]);
    if (marathonFile !== undefined) result.marathon = [...flags.marathon, `--http_credentials_file=${marathonFile}`];
  }
  // The agents fetch artifacts from Marathon.
  for (const name of [...clients.map((client) => client.name), "agent" as const]) {
    const listed = marathonFile === undefined ? undefined : credentialOf(name, marathonFile);
    const credentials = {
      credential: masterFile === undefined || name === "agent" ? undefined : credentialOf(name, masterFile),
      marathon_credential: listed?.principal === name ? listed : (inline ?? listed),
    };
    for (const [flag, credential] of Object.entries(credentials)) {
      if (!credential || !hasFlag(name, flag) || valueOf(flags[name], flag) !== undefined) continue;
      result[name] = [...result[name], `--${flag}=${saved(credential, join(dir, `${name}-${flag.replace("_", "-")}.json`))}`];
      const isOtherProxyPrincipal = name === "proxy" && credential.principal !== name;
      if (isOtherProxyPrincipal && valueOf(flags.marathon, "proxy_principals") === undefined)
        result.marathon = [...result.marathon, `--proxy_principals=${credential.principal}`];
    }
  }
  return result;
}

/**
 * Writes a credentials file with a random password for each principal. Passwords that the file already has are kept.
 * @returns the path, or undefined if there are no principals
 */
function withPasswords(path: string, principals: readonly string[]): string | undefined {
  if (principals.length === 0) return undefined;
  const lines = principals.map((name) => {
    const previous = credentialOf(name, path);
    return `${name} ${previous?.principal === name ? previous.secret : randomUUID()}\n`;
  });
  return written(lines.join(""), path);
}

/** The permissions without which the master hides tasks from a client. */
const viewActions: readonly AclAction[] = ["view_frameworks", "view_tasks"];

/**
 * Returns a warning for each daemon whose ACLs keep a service from following it. `up` does not add the permissions itself, because
 * the principal may belong to a user who must not see every app.
 */
export function missingPermissionNotes(flags: ServiceFlags, name: ServiceName): readonly string[] {
  const notes: string[] = [];
  const advice = (principal: string | undefined, permission: string): string => {
    const subject = principal === undefined ? "unauthenticated clients" : `the principal "${principal}"`;
    return `give ${subject} the ${permission} in --acls, or use --no-${name}.`;
  };
  const marathonAcls = hasFlag(name, "marathon_credential") ? aclsOf(flags.marathon) : undefined;
  const marathonUser = principalOf(flags[name], "marathon_credential");
  if (marathonAcls && forbiddenToWatch({ config: { acls: marathonAcls } }, { principal: marathonUser }, name))
    notes.push(`mesolite ${name} cannot serve apps: ${advice(marathonUser, "watch_services permission")}`);
  const masterAcls = hasFlag(name, "credential") ? aclsOf(flags.master) : undefined;
  const masterUser = requiresHttpAuth(flags.master) ? principalOf(flags[name], "credential") : undefined;
  if (masterAcls && !viewActions.every((action) => allowsAll(masterAcls, masterUser, action))) {
    const permissions = `${viewActions.join(" and ")} permissions for all users`;
    notes.push(`mesolite ${name} cannot serve the mesos-dns names of all tasks: ${advice(masterUser, permissions)}`);
  }
  return notes;
}

/** Returns undefined if --acls is not set or is invalid; the daemon reports that error. */
function aclsOf(args: readonly string[]): Acls | undefined {
  const value = pathOf(args, "acls");
  try {
    const acls = value === undefined ? undefined : parseAcls(value.startsWith("/") ? readTextFile(value) : value);
    return acls?.ok ? acls.value : undefined;
  } catch {
    return undefined;
  }
}

function principalOf(args: readonly string[], flag: string): string | undefined {
  const path = pathOf(args, flag);
  return path === undefined ? undefined : credentialOf("", path)?.principal;
}

function hasFlag(service: ServiceName, flag: string): boolean {
  return serviceNamed(service).flags.some(({ name }) => name === flag);
}

function hasTokenKeys(args: readonly string[]): boolean {
  return valueOf(args, "http_token_keys") !== undefined;
}

/** Whether the master's operator API requires authentication. */
function requiresHttpAuth(master: readonly string[]): boolean {
  return isEnabled(master, /authenticate_http(_readwrite)?/);
}

/** Whether a Boolean flag of the master or an agent is switched on. */
function isEnabled(args: readonly string[], name: RegExp): boolean {
  const enabled = new RegExp(`^--${name.source}(=(true|1)?)?$`, "i");
  return args.some((arg) => enabled.test(arg));
}

/** Parses the value of Marathon's --http_credentials. Returns undefined if it is invalid; Marathon reports that error. */
function inlineCredential(value = ""): Credential | undefined {
  try {
    const text = (value.startsWith("file://") ? readTextFile(value.slice("file://".length)) : value).trim();
    const colon = text.indexOf(":");
    return colon < 1 ? undefined : { principal: text.slice(0, colon), secret: text.slice(colon + 1) };
  } catch {
    return undefined;
  }
}

function valueOf(args: readonly string[], flag: string): string | undefined {
  return args.findLast((arg) => arg.toLowerCase().startsWith(`--${flag}=`))?.slice(flag.length + 3);
}

function pathOf(args: readonly string[], flag: string): string | undefined {
  return valueOf(args, flag)?.replace(/^file:\/\//, "");
}

/**
 * Returns the credential of the principal `name`, or the first credential if there is no such principal. Hashed entries are
 * skipped. Returns undefined if the file is invalid; the master reports that error.
 */
function credentialOf(name: string, path: string): Credential | undefined {
  try {
    const credentials = parseCredentials(readTextFile(path));
    const all = credentials.ok ? [...credentials.value].filter(([, secret]) => typeof secret === "string") : [];
    const [principal, secret] = all.find(([principal]) => principal === name) ?? all[0] ?? [];
    return principal === undefined || typeof secret !== "string" ? undefined : { principal, secret };
  } catch {
    return undefined;
  }
}

function saved(credential: Credential, path: string): string {
  return written(JSON.stringify(credential), path);
}

function written(text: string, path: string): string {
  // An unchanged file is not written again, so that the cluster can restart on a full disk.
  if (!existsSync(path) || readTextFile(path) !== text) writeFileSync(path, text, { mode: 0o600 });
  return path;
}
