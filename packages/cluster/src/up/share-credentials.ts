import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Credential, parseCredentials } from "@mesolite/http-api";
import { readTextFile } from "@mesolite/runtime";
import type { ServiceFlags } from "./up-options.ts";

/**
 * Applies the master's --credentials to the whole `up` cluster. Agents accept the same credentials, and so does Marathon if the
 * master requires HTTP authentication. Agents and Marathon also authenticate to the master as principals from that file. Flags
 * that the user sets explicitly for agents or Marathon take precedence.
 * @param dir the directory in which to write the agents' credential file. They need their own file, because it must contain only
 * one credential
 */
export function shareCredentials(flags: ServiceFlags, dir: string): ServiceFlags {
  const given = flags.master.findLast((arg) => /^--credentials=/i.test(arg));
  if (given === undefined) return flags;
  const path = given.slice(given.indexOf("=") + 1).replace(/^file:\/\//, "");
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
