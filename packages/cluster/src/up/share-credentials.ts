import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Credential, parseAcls, parseCredential, parseCredentials } from "@mesolite/http-api";
import { forbiddenToWatch } from "@mesolite/marathon";
import { readTextFile } from "@mesolite/runtime";
import { type ServiceName, services } from "../services.ts";
import type { ServiceFlags } from "./up-options.ts";

/** Adds the flags with which the daemons authenticate to each other. @param dir the directory for their credential files */
export function shareCredentials(flags: ServiceFlags, dir: string): ServiceFlags {
  return addClientCredentials(shareMasterCredentials(flags, dir), dir);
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
  const requiresHttpAuth =
    has(flags.master, /^--authenticate_http(_readwrite)?(=true)?$/i) && !has(flags.marathon, /^--http_credentials/);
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
      ...(requiresHttpAuth ? [`--http_credentials_file=${path}`] : []),
      ...(login ? [`--mesos_authentication_principal=${login.principal}`, `--mesos_authentication_secret=${login.secret}`] : []),
    ],
  };
}

/**
 * Gives each optional service a credential for the master (--credential) and for Marathon (--marathon_credential), if it has that
 * flag and the user has not set it. A service uses the principal of its own name if there is one.
 */
function addClientCredentials(flags: ServiceFlags, dir: string): ServiceFlags {
  const clients = services.filter(({ up }) => up.optional);
  const result = { ...flags };
  const masterFile = pathOf(flags.master, "credentials");
  const inline = inlineCredential(valueOf(flags.marathon, "http_credentials"));
  let marathonFile = pathOf(flags.marathon, "http_credentials_file");
  if (marathonFile === undefined && inline === undefined && valueOf(flags.marathon, "http_token_keys") !== undefined) {
    // Marathon accepts only tokens. A token would expire, and `up` may not have the key that signs one.
    marathonFile = join(dir, "service-credentials");
    const lines = clients.map(({ name }) => `${name} ${randomUUID()}\n`);
    if (!existsSync(marathonFile)) writeFileSync(marathonFile, lines.join(""), { mode: 0o600 });
    result.marathon = [...flags.marathon, `--http_credentials_file=${marathonFile}`];
  }
  for (const { name, flags: table } of clients) {
    const listed = marathonFile === undefined ? undefined : credentialOf(name, marathonFile);
    const credentials = {
      credential: masterFile === undefined ? undefined : credentialOf(name, masterFile),
      marathon_credential: listed?.principal === name ? listed : (inline ?? listed),
    };
    for (const [flag, credential] of Object.entries(credentials)) {
      if (!credential || !table.some((row) => row.name === flag) || valueOf(flags[name], flag) !== undefined) continue;
      result[name] = [...result[name], `--${flag}=${saved(credential, join(dir, `${name}-${flag.replace("_", "-")}.json`))}`];
    }
  }
  return result;
}

/**
 * Returns a warning if Marathon's ACLs keep a service from following the apps. `up` does not add the permission itself, because the
 * principal may belong to a user who must not see every app.
 */
export function missingPermissionNote(flags: ServiceFlags, name: ServiceName): string | undefined {
  const value = valueOf(flags.marathon, "acls")?.replace(/^file:\/\//, "");
  const file = pathOf(flags[name], "marathon_credential");
  if (value === undefined) return undefined;
  try {
    const acls = parseAcls(value.startsWith("/") ? readTextFile(value) : value);
    const credential = file === undefined ? undefined : parseCredential(readTextFile(file));
    const principal = credential?.ok ? credential.value.principal : undefined;
    if (!acls.ok || !forbiddenToWatch({ config: { acls: acls.value } }, { principal }, name)) return undefined;
    const subject = principal === undefined ? "unauthenticated clients" : `the principal "${principal}"`;
    return `mesolite ${name} cannot serve apps: give ${subject} the watch_services permission in --acls, or use --no-${name}.`;
  } catch {
    return undefined; // The daemons report files that cannot be read.
  }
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
 * Returns the credential of the principal `name`, or the first credential if there is no such principal. Returns undefined if the
 * file is invalid; the master reports that error.
 */
function credentialOf(name: string, path: string): Credential | undefined {
  try {
    const credentials = parseCredentials(readTextFile(path));
    const all = credentials.ok ? [...credentials.value] : [];
    const [principal, secret] = all.find(([principal]) => principal === name) ?? all[0] ?? [];
    return principal === undefined || secret === undefined ? undefined : { principal, secret };
  } catch {
    return undefined;
  }
}

function saved(credential: Credential, path: string): string {
  const text = JSON.stringify(credential);
  // An unchanged file is not written again, so that the cluster can restart on a full disk.
  if (!existsSync(path) || readTextFile(path) !== text) writeFileSync(path, text, { mode: 0o600 });
  return path;
}
