import { posix } from "node:path";
import type { Project, ProjectProtection, Release, Secret, Variable, Volume } from "@mesolite/api";
import { revisionText } from "../rollout/releases.ts";
import { fieldLines, table } from "../terminal/listing.ts";

/** A project with the names that belong to it. */
export interface ProjectDetails extends Project {
  readonly hosts: readonly string[];
  readonly volumes: readonly Volume[];
  readonly variables: readonly Variable[];
  readonly secrets: readonly Secret[];
}

export function projectTable(projects: readonly Project[], width: number): string {
  const rows = projects.map(({ id, services, stopped, release, revision, expiresAt, protection }) => [
    id,
    `${services.length}${stopped.length > 0 ? " (stopped)" : ""}`,
    release ? `${release.number} ${release.outcome}` : "-",
    revision ? revisionText(revision) : "-",
    protection ? "yes" : "no",
    expiresAt ? timeText(expiresAt) : "-",
  ]);
  return table(["PROJECT", "SERVICES", "RELEASE", "COMMIT", "PROTECTED", "EXPIRES (UTC)"], rows, width);
}

export function projectText(project: ProjectDetails): string {
  const { id, services, stopped, release, revision, sources, hosts, volumes, variables, secrets, expiresAt, protection } =
    project;
  const short = (name: string): string => (posix.dirname(name) === id ? posix.basename(name) : name);
  const list = (names: readonly string[]): string => [...new Set(names)].join(", ");
  const inUse = volumes.filter(({ state }) => state !== "deleting");
  return fieldLines({
    Project: id,
    Services: list(services.map((one) => short(one) + (stopped.includes(one) ? " (stopped)" : ""))) || "none",
    Release: release && releaseText(release),
    Repository: revision?.repository,
    Commit: revision && revisionText(revision),
    Directory: sources?.directory,
    Files: sources?.files.join(" + "),
    Profiles: sources?.profiles.join(", "),
    "Env files": sources?.envFiles.join(" + "),
    Hosts: list(hosts),
    Volumes: list(inUse.map(({ name, appId, containerPath }) => (name ? short(name) : `${short(appId)}:${containerPath}`))),
    Variables: list(variables.map(({ name, owner }) => (owner === id ? name : `${name} (from ${owner})`))),
    Secrets: list(secrets.map(({ name, changedBy }) => short(`/${name}`) + (changedBy ? ` (set by ${changedBy})` : ""))),
    Expires: expiresAt && `${timeText(expiresAt)} UTC`,
    Protection: protection ? protectionText(protection) : "none",
    "Protected by": protection?.protectedBy && `${protection.protectedBy}, ${timeText(protection.protectedAt)} UTC`,
  });
}

export function protectionText({ branch, releasers }: ProjectProtection): string {
  const rules = [
    releasers && `changed only by ${releasers.join(" or ")}`,
    branch && `released only from a clean checkout of ${branch}`,
  ];
  return rules.filter(Boolean).join(", and ");
}

function releaseText({ number, outcome, principal, version }: Release): string {
  return `${number}, ${outcome}, ${timeText(version)} UTC${principal ? `, by ${principal}` : ""}`;
}

function timeText(timestamp: string): string {
  return timestamp.slice(0, 16).replace("T", " ");
}
