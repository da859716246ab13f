import { spawnSync } from "node:child_process";

/** Maps each `ulimit` option to its `prlimit` name and the factor that converts its unit. */
const limits: Readonly<Record<string, readonly [string, number]>> = {
  c: ["core", 1024],
  d: ["data", 1024],
  f: ["fsize", 1024],
  l: ["memlock", 1024],
  n: ["nofile", 1],
  s: ["stack", 1024],
  t: ["cpu", 1],
  u: ["nproc", 1],
  v: ["as", 1024],
};

/**
 * Converts `ulimit` options such as `-n 8192 -Sc unlimited` to arguments of util-linux's `prlimit`. Returns undefined if they are
 * invalid.
 */
export function prlimitArguments(text: string): readonly string[] | undefined {
  const found = [...text.matchAll(/-([SH]*)([a-z])\s*(\d+|unlimited)(?=\s|$)/g)];
  const rest = found.reduce((left, [part]) => left.replace(part, ""), text);
  if (rest.trim() !== "") return undefined;
  const args = found.map(([, kind, letter = "", amount = ""]) => {
    const [name, unit] = limits[letter] ?? [];
    if (name === undefined || unit === undefined) return undefined;
    const value = amount === "unlimited" ? amount : String(Number(amount) * unit);
    return `--${name}=${kind === "H" ? "" : value}:${kind === "S" ? "" : value}`;
  });
  return args.includes(undefined) ? undefined : (args as string[]);
}

/**
 * Applies a ULIMIT setting to this process. Failures are returned as warnings, because a daemon with the old limits is better
 * than no daemon.
 */
export function setLimits(text: string, env: NodeJS.ProcessEnv): readonly string[] {
  if (text.trim() === "") return [];
  const args = prlimitArguments(text);
  if (args === undefined) return [`ULIMIT="${text}" has no effect: expected ulimit options, such as -n 8192`];
  const done = spawnSync("prlimit", ["--pid", String(process.pid), ...args], { encoding: "utf8" });
  if (done.status !== 0) return [`ULIMIT="${text}" has no effect: ${done.error?.message ?? done.stderr.trim()}`];
  const [, openFiles] = /-S?n\s*(\w+)/.exec(text) ?? [];
  if (openFiles !== undefined) env["MESOLITE_OPEN_FILES"] = openFiles; // The agent passes this limit on to its tasks.
  return [];
}
