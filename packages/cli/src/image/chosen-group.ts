import { type Command, Option } from "commander";
import { optional } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError } from "../report.ts";

export function addTeamOption(command: Command): Command {
  return command
    .option("--team <name>", "team or group; default: your team, or for an administrator all apps outside the teams")
    .addOption(new Option("--group <id>", "same as --team").conflicts("team"));
}

/** Returns the ID of a group, which is the root for an administrator. @throws CommandError */
export async function chosenGroup(command: Command): Promise<string> {
  const { team, group = team } = command.opts<{ team?: string; group?: string }>();
  if (group !== undefined) {
    if (!/^(\/|\/?[a-z0-9][a-z0-9.-]*(\/[a-z0-9][a-z0-9.-]*)*)$/.test(group))
      throw new CommandError(`"${group}" is not a valid name of a team or group`);
    return group.replace(/^\/?/, "/");
  }
  const { groups = [] } = (await optional(clusterClientOf(command).whoami())) ?? {};
  if (groups.length > 1) throw new CommandError(`You belong to several teams. Select one with --team ${groups.join(" or ")}`);
  return groups[0] ?? "/";
}
