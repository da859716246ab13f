/** The build and system information that every daemon reports. */
import { jsonDouble } from "@mesolite/wire";
import { quote } from "./quote.ts";

/** Build information. Absent fields are omitted from responses. */
export interface BuildInfo {
  readonly version: string;
  /** Formatted like `2026-11-22 06:31:20`. */
  readonly date: string;
  readonly timeSeconds: number;
  readonly user: string;
  readonly gitSha?: string | undefined;
  readonly gitBranch?: string | undefined;
  readonly gitTag?: string | undefined;
}

/** The machine's load and memory, as measured by the server. */
export interface SystemStats {
  /** The load averages over 1, 5 and 15 minutes. */
  readonly load: readonly [number, number, number];
  readonly cpus: number;
  readonly memTotalBytes: number;
  readonly memFreeBytes: number;
}

/** Returns the build fields as JSON without braces, in the order that `/state` uses. */
export function buildMembers(build: BuildInfo): string {
  let json = `"version":${quote(build.version)}`;
  if (build.gitSha !== undefined) json += `,"git_sha":${quote(build.gitSha)}`;
  if (build.gitBranch !== undefined) json += `,"git_branch":${quote(build.gitBranch)}`;
  if (build.gitTag !== undefined) json += `,"git_tag":${quote(build.gitTag)}`;
  return `${json},"build_date":${quote(build.date)},"build_time":${jsonDouble(build.timeSeconds)},"build_user":${quote(build.user)}`;
}

export function flagsObject(flags: ReadonlyMap<string, string>): string {
  return `{${[...flags].map(([name, value]) => `${quote(name)}:${quote(value)}`).join(",")}}`;
}

/** The fields are sorted by name, unlike in `/state`. */
export function versionJson(build: BuildInfo): string {
  let json = `{"build_date":${quote(build.date)},"build_time":${jsonDouble(build.timeSeconds)},"build_user":${quote(build.user)}`;
  if (build.gitBranch !== undefined) json += `,"git_branch":${quote(build.gitBranch)}`;
  if (build.gitSha !== undefined) json += `,"git_sha":${quote(build.gitSha)}`;
  if (build.gitTag !== undefined) json += `,"git_tag":${quote(build.gitTag)}`;
  return `${json},"version":${quote(build.version)}}`;
}

export function systemJson({ load, cpus, memFreeBytes, memTotalBytes }: SystemStats): string {
  const averages = `"avg_load_15min":${jsonDouble(load[2])},"avg_load_1min":${jsonDouble(load[0])},"avg_load_5min":${jsonDouble(load[1])}`;
  return `{${averages},"cpus_total":${cpus},"mem_free_bytes":${memFreeBytes},"mem_total_bytes":${memTotalBytes}}`;
}
