import { posix } from "node:path";
import type { Group, Whoami } from "@mesolite/api";
import { clusterApiPath } from "@mesolite/client";
import type { ProjectOutline } from "@mesolite/compose";
import { ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

/**
 * Returns the group for a project whose files and command select none, which for a deployer is that of the team. A deployed
 * project stays where it is, also after the deployer has joined a second team.
 * @throws CommandError if several groups are possible
 */
export async function teamGroupOf(file: string, { id, appIds }: ProjectOutline, marathon: string): Promise<string | undefined> {
  const { parents, copies, role } = await parentGroupsOf(id, new Set(appIds.values()), marathon);
  // A second copy would repeat the migrations and schedules of the first, with the same settings.
  if (copies.length > 0 && role !== "viewer")
    throw new CommandError(
      `${file}: the project is already deployed as ${copies.map((parent) => parent + id).join(" and ")}. To update it, add --group ${copies.join(" or ")}. To create a separate project ${id}, add --group /`,
    );
  if (parents.length > 1)
    throw new CommandError(`${file}: you belong to several groups. Select one with --group ${parents.join(" or ")}`);
  return parents[0];
}

interface ParentGroups {
  /** The groups that can contain the caller's project. */
  readonly parents: readonly string[];
  /** For a caller without a team: the groups in which the project is deployed instead. */
  readonly copies: readonly string[];
  readonly role?: Whoami["role"];
}

/** @param id the project's ID outside any team, which the `appIds` start with @throws CommandError */
export async function parentGroupsOf(id: string, appIds: ReadonlySet<string>, marathon: string): Promise<ParentGroups> {
  const client = marathonAt(marathon);
  const caller = await ifAvailable(client.connection.get<Whoami>(`${clusterApiPath}/whoami`));
  if (!caller?.role) return { parents: ["/"], copies: [] };
  if (caller.projects) return { parents: [`/${caller.teams?.[0]}`], copies: [] };
  const own = caller.role === "deployer" ? caller.groups.map((group) => posix.resolve("/", group)) : [];
  if (own.length === 0 || own.includes("/"))
    return { parents: ["/"], copies: await teamCopies(id, appIds, marathon), role: caller.role };

  let parents = own;
  if (own.length > 1 || own.includes(id)) {
    // A project with the name of a team can be that team's group itself.
    const possible = own.includes(id) ? ["/", ...own] : own;
    const projects = (await optional(client.projects.list())) ?? [];
    const deployed = possible.filter((parent) => projects.some((project) => project.id === posix.join(parent, id)));
    if (deployed.length > 0) parents = deployed[0] === "/" ? ["/"] : deployed;
    else if (own.includes(id)) parents = [isEmpty(await optional(client.groups.get(id))) ? "/" : id];
  }
  return { parents, copies: [] };
}

async function teamCopies(id: string, appIds: ReadonlySet<string>, marathon: string): Promise<readonly string[]> {
  const ids = (await ifAvailable(marathonAt(marathon).projects.list()))?.flatMap(({ services }) => services) ?? [];
  if (ids.some((appId) => posix.dirname(appId) === id)) return [];
  const parentOf = (appId: string): string => posix.dirname(posix.dirname(appId));
  return [...new Set(ids.filter((appId) => appIds.has(appId.slice(parentOf(appId).length))).map(parentOf))];
}

function isEmpty(group: Group | undefined): boolean {
  return !group?.apps?.length && !group?.pods?.length && (group?.groups ?? []).every(isEmpty);
}
