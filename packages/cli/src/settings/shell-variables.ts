import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { decodeText, splitLines } from "@mesolite/base";
import { isFile } from "./setting-files.ts";

export interface ShellVariables {
  /** The variables that the file sets or changes. */
  readonly variables: Readonly<Record<string, string>>;
  /** The lines that the file's commands printed. */
  readonly outputLines: readonly string[];
}

/** Variables that the shell sets itself. */
const ownOfShell = new Set(["_", "SHLVL", "PWD", "OLDPWD"]);

/**
 * Reads a file in the format of /etc/default. The file is evaluated with a shell, because such files may run commands: for
 * example, Mesosphere's package has ZK=`cat /etc/mesos/zk`. Throws if the shell fails, because a daemon with partial settings
 * could join the wrong cluster.
 */
export function shellVariables(path: string, env: NodeJS.ProcessEnv): ShellVariables {
  if (!isFile(path)) return { variables: {}, outputLines: [] };
  const bytes = readFileSync(path);
  const decoded = decodeText(bytes);
  // If the file is not valid UTF-8, its invalid bytes become U+FFFD. That is harmless in the file's comments, but a value that
  // contains U+FFFD is rejected.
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
  const outputLines = stderr.split("\n").filter((line) => line !== "");
  return { variables, outputLines: outputLines.map((line) => (line.startsWith(path) ? line : `${path}: ${line}`)) };
}
