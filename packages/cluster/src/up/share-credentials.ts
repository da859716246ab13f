import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Credential, parseCredentials } from "@mesolite/http-api";
import { readTextFile } from "@mesolite/runtime";
import type { ServiceFlags } from "./up-options.ts";

/**
 * Who gives the master of `up` --credentials means the whole cluster: agents check the same ones, and so does Marathon where the master asks
 * people for them; agents and Marathon are among those principals. Flags of their own win.
 * @param dir where agents find theirs: their flag names a file that has no other
 */
export function shareCredentials(flags: ServiceFlags, dir: string): ServiceFlags {
  const given = flags.master.findLast((word) => /^--credentials=/i.test(word));
  if (given === undefined) return flags;
  const path = given.slice(given.indexOf("=") + 1).replace(/^file:\/\//, "");
  const has = (words: readonly string[], name: RegExp): boolean => words.some((word) => name.test(word));
  const login = has(flags.marathon, /^--(disable_)?mesos_authentication/) ? undefined : credentialOf("marathon", path);
  const asksPeople =
    has(flags.master, /^--authenticate_http(_readwrite)?(=true)?$/i) && !has(flags.marathon, /^--http_credentials/);
  const mustProve = has(flags.master, /^--authenticate_(agents|slaves)\b/i) && !has(flags.agent, /^--credential=/i);
  const own = mustProve ? credentialOf("agent", path) : undefined;
  return {
    ...flags,
    agent: [
      ...flags.agent,
      ...(has(flags.agent, /^--http_credentials=/i) ? [] : [`--http_credentials=${path}`]),
      ...(own ? [`--credential=${saved(own, join(dir, "agent-credential.json"))}`] : []),
    ],
    marathon: [
      ...flags.marathon,
      ...(asksPeople ? [`--http_credentials_file=${path}`] : []),
      ...(login ? [`--mesos_authentication_principal=${login.principal}`, `--mesos_authentication_secret=${login.secret}`] : []),
    ],
  };
}

/** The one of that name, or else the first. None of a file that is no good: the master says what is wrong with it. */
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
