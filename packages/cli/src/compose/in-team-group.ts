import { posix } from "node:path";
import type { AppList, Group, Whoami } from "@mesolite/api";
import { isComposeService, labelOf } from "@mesolite/base";
import { clusterApiPath } from "@mesolite/client";
import type { ConvertedProject } from "@mesolite/compose";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { convertReporting } from "./read-compose.ts";

/**
 * Moves a deployer's project into the group of the deployer's team, unless the file or the command selects a group. A deployed
 * project stays where it is, also after the deployer has joined a second team.
 * @throws CommandError if several groups are possible
 */
export async function inTeamGroup(file: string, project: ConvertedProject, marathon: string): Promise<ConvertedProject> {
  const {
    input,
    group: { id },
    hasExplicitId,
  } = project;
  if (hasExplicitId || input.parentGroup !== undefined) return project;
  const client = marathonAt(marathon);
  const caller = await bestEffort(client.connection.get<Whoami>(`${clusterApiPath}/whoami`));
  const own = caller?.role === "deployer" ? caller.groups.map((group) => posix.resolve("/", group)) : [];
  if (caller?.role === "admin" || own.includes("/")) await requireNoTeamCopy(file, project, marathon);
  if (own.length === 0 || own.includes("/")) return project;

  let parents = own;
  if (own.length > 1 || own.includes(id)) {
    // A project with the name of a team can be that team's group itself.
    const possible = own.includes(id) ? ["/", ...own] : own;
    const groups = await Promise.all(possible.map((parent) => optional(client.groups.get(posix.join(parent, id)))));
    const deployed = possible.filter((_, i) => groups[i]?.apps?.some(isComposeService));
    if (deployed[0] === "/") return project;
    if (deployed.length > 0) parents = deployed;
    else if (own.includes(id)) parents = [isEmpty(groups[0]) ? "/" : id];
  }
  if (parents.length > 1)
    throw new CommandError(`${file}: you belong to several groups. Select one with --group ${parents.join(" or ")}`);
  return convertReporting({ ...input, parentGroup: parents[0] }, true);
}

/** A second copy would repeat the migrations and schedules of the first, with the same settings. @throws CommandError */
async function requireNoTeamCopy(file: string, { group: { id }, sources }: ConvertedProject, marathon: string): Promise<void> {
  const query = { id: `${id}/`, label: labelOf("composeService") };
  const ids =
    (await bestEffort(marathonAt(marathon).connection.get<AppList>("/v2/apps", { query })))?.apps.map((app) => app.id) ?? [];
  if (ids.some((appId) => posix.dirname(appId) === id)) return;
  const parentOf = (appId: string): string => posix.dirname(posix.dirname(appId));
  const parents = [...new Set(ids.filter((appId) => sources.has(appId.slice(parentOf(appId).length))).map(parentOf))];
  if (parents.length > 0)
    throw new CommandError(
      `${file}: the project is already deployed as ${parents.map((parent) => parent + id).join(" and ")}. To update it, add --group ${parents.join(" or ")}. To create a separate project ${id}, add --group /`,
    );
}

function isEmpty(group: Group | undefined): boolean {
  return !group?.apps?.length && !group?.pods?.length && (group?.groups ?? []).every(isEmpty);
}
