import { posix } from "node:path";
import { composeServiceLabel, type Group, type Whoami } from "@mesolite/api";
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
  if (own.length === 0 || own.includes("/")) return project;

  let parents = own;
  if (own.length > 1 || own.includes(id)) {
    // A project with the name of a team can be that team's group itself.
    const possible = own.includes(id) ? ["/", ...own] : own;
    const groups = await Promise.all(possible.map((parent) => optional(client.groups.get(posix.join(parent, id)))));
    const deployed = possible.filter((_, i) => groups[i]?.apps?.some(({ labels }) => composeServiceLabel in labels));
    if (deployed[0] === "/") return project;
    if (deployed.length > 0) parents = deployed;
    else if (own.includes(id)) parents = [isEmpty(groups[0]) ? "/" : id];
  }
  if (parents.length > 1)
    throw new CommandError(`${file}: you belong to several groups. Select one with --group ${parents.join(" or ")}`);
  return convertReporting({ ...input, parentGroup: parents[0] }, true);
}

function isEmpty(group: Group | undefined): boolean {
  return !group?.apps?.length && !group?.pods?.length && (group?.groups ?? []).every(isEmpty);
}
