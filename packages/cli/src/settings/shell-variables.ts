import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { decodeText, splitLines } from "@mesolite/base";
import { isFile } from "./setting-files.ts";

export interface ShellVariables {
  /** Those that the file sets or changes. */
  readonly variables: Readonly<Record<string, string>>;
  /** What its commands complained about. */
  readonly complaints: readonly string[];
}

/** Set by the shell for itself. */
const ownOfShell = new Set(["_", "SHLVL", "PWD", "OLDPWD"]);

/**
 * The variables of a file as /etc/default has them. A shell reads it, because such files use commands: that of Mesosphere's package says
 * ZK=`cat /etc/mesos/zk`. Throws when the shell can't read it: half of the settings would start a daemon that joins the wrong cluster.
 */
export function shellVariables(path: string, env: NodeJS.ProcessEnv): ShellVariables {
  if (!isFile(path)) return { variables: {}, complaints: [] };
  const bytes = readFileSync(path);
  const decoded = decodeText(bytes);
  // Letters of an older encoding do no harm in a comment: they become U+FFFD, which no value may have.
  const text = splitLines(decoded.ok ? decoded.value : bytes.toString("utf8"))
    .join("\n")
    .trim();
  const shell = existsSync("/bin/bash") ? "/bin/bash" : "/bin/sh";
  const run = (args: readonly string[]) => {
    const done = spawnSync(shell, args, { env, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"], timeout: 60_000 });
    if (done.status === 0) return done;
    const reason = done.error?.message ?? (done.stderr.trim() || `the shell exited with status ${done.status ?? done.signal}`);
    throw new Error(`${shell} cannot read ${path}: ${reason}`);
  };
  run(["-n", "-c", text, path]);
  const { stdout, stderr } = run(["-c", 'set -a; eval "$1" >&2; exec env -0', path, text]);
  const variables: Record<string, string> = {};
  for (const line of stdout.split("\0")) {
    const [, name = "", value = ""] = /^([A-Za-z_]\w*)=([^]*)$/.exec(line) ?? [];
    if (name === "" || ownOfShell.has(name) || env[name] === value) continue;
    if (!decoded.ok && value.includes("\uFFFD")) throw new Error(`${path}: ${decoded.error}`);
    variables[name] = value.trim();
  }
  const complaints = stderr.split("\n").filter((line) => line !== "");
  return { variables, complaints: complaints.map((line) => (line.startsWith(path) ? line : `${path}: ${line}`)) };
}
