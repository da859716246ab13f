import { cluster } from "../cluster/queries.ts";
import { messages } from "./messages.ts";

/** While no team has a limit, the server would create the team of a mistyped group. In the UI, teams have a form of their own. */
export async function requireTeams(groups: readonly string[]): Promise<void> {
  const names = (await cluster.call("GET /teams")).teams.map(({ name }) => name);
  const missing = groups.map((group) => group.split("/").find(Boolean) ?? group).find((team) => !names.includes(team));
  if (missing !== undefined) throw new Error(messages.noSuchTeam(missing, names.join(", ")));
}
