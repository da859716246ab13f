/** Reads /proc. A process can exit at any time, and other users control some of these paths, so nothing here throws or blocks. */
import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import type { Values } from "./machine-survey.ts";

export interface LocalProcess {
  readonly pid: number;
  /** Its directory in /proc. */
  readonly dir: string;
  readonly uid: number;
  readonly parent: number;
  readonly argv: readonly string[];
}

const maxFileBytes = 2 ** 20;

/** Omits the processes of containers and of other network namespaces, and those that this user may not inspect. */
export function localProcesses(procDir = "/proc"): LocalProcess[] {
  const namespacesOf = (name: string): string => ["net", "pid"].map((kind) => linkOf(`${procDir}/${name}/ns/${kind}`)).join();
  const own = namespacesOf("self");
  return namesIn(procDir)
    .filter((name) => /^\d+$/.test(name) && namespacesOf(name) === own)
    .flatMap((name) => {
      const dir = `${procDir}/${name}`;
      const [, parent, uid] = /^PPid:\s*(\d+).*?^Uid:\s*(\d+)/ms.exec(textOf(`${dir}/status`)) ?? [];
      const argv = textOf(`${dir}/cmdline`).split("\0");
      while (argv.at(-1) === "") argv.pop();
      return uid && argv.length > 0 ? [{ pid: Number(name), dir, uid: Number(uid), parent: Number(parent), argv }] : [];
    });
}

export function environmentOf({ dir }: LocalProcess): Values {
  return assignments(textOf(`${dir}/environ`).split("\0"));
}

/** Parses entries of the form NAME=VALUE, and ignores all others. */
export function assignments(entries: readonly string[]): Values {
  const matches = entries.map((entry) => /^\s*([\w.]+)\s*=(.*)$/s.exec(entry) ?? []);
  return Object.fromEntries(matches.flatMap(([, name, value = ""]) => (name === undefined ? [] : [[name, value]])));
}

/** Returns the first group of a pattern that one of the process's open files matches. */
export function openFileOf({ dir }: LocalProcess, pattern: RegExp): string | undefined {
  return namesIn(`${dir}/fd`).flatMap((fd) => pattern.exec(linkOf(`${dir}/fd/${fd}`))?.[1] ?? [])[0];
}

/** Returns the container whose command this process supervises. */
export function supervisedBy({ argv }: LocalProcess): { readonly runtimeDir: string; readonly containerId: string } | undefined {
  const scripts = argv[0]?.endsWith("/sh") ? argv.map((word) => /^(\/.*)\/containers\/([^/]+)\/launch\.[^/]+$/.exec(word)) : [];
  const [, runtimeDir, containerId] = scripts.find(Boolean) ?? [];
  return runtimeDir && containerId ? { runtimeDir, containerId } : undefined;
}

/** Whether the processes and files of a user may configure the daemons of this one. */
export function isTrusted(uid: number): boolean {
  return uid === 0 || uid === process.getuid?.();
}

export function userName(uid: number): string {
  return new RegExp(`^([^:\n]+):[^:]*:${uid}:`, "m").exec(textOf("/etc/passwd"))?.[1] ?? String(uid);
}

export function textOf(path: string): string {
  return orElse("", () => {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= maxFileBytes ? readFileSync(path, "utf8") : "";
  });
}

export function jsonOf(path: string): unknown {
  return orElse(undefined, () => (JSON.parse(textOf(path)) as unknown) ?? undefined);
}

export function linkOf(path: string): string {
  return orElse("", () => readlinkSync(path));
}

export function namesIn(dir: string): string[] {
  return orElse([], () => readdirSync(dir));
}

export function ownerOf(path: string): number | undefined {
  return orElse(undefined, () => statSync(path).uid);
}

export function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
