import { spawnSync } from "node:child_process";

/** The letters of `ulimit`: what `prlimit` calls them, and how many of its units one of `ulimit`'s has. */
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

/** `-n 8192 -Sc unlimited`, as `ulimit` takes it, in the words of util-linux's `prlimit`; undefined when it can't be read. */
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

/** Gives this process the limits of a ULIMIT setting. What does not work is told: a daemon with the old limits is better than none. */
export function setLimits(text: string, env: NodeJS.ProcessEnv): readonly string[] {
  if (text.trim() === "") return [];
  const args = prlimitArguments(text);
  if (args === undefined) return [`ULIMIT="${text}" has no effect: expected ulimit options, such as -n 8192`];
  const done = spawnSync("prlimit", ["--pid", String(process.pid), ...args], { encoding: "utf8" });
  if (done.status !== 0) return [`ULIMIT="${text}" has no effect: ${done.error?.message ?? done.stderr.trim()}`];
  const [, openFiles] = /-S?n\s*(\w+)/.exec(text) ?? [];
  if (openFiles !== undefined) env["MESOLITE_OPEN_FILES"] = openFiles; // What an agent gives its tasks.
  return [];
}
