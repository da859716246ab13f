import type { Whoami } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { type ClusterState, suspendedText, teamsOf, userOf, type UserRecord } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";

/**
 * Returns the account and the team of a framework. Only an administrator's framework can have no team.
 * @throws ClusterError
 */
export function frameworkAccount(
  state: ClusterState,
  caller: Pick<Whoami, "principal" | "role">,
  { user: name = caller.principal, team }: { readonly user?: string | undefined; readonly team?: string | undefined },
): { readonly account: UserRecord; readonly team: string | undefined } {
  if (name !== caller.principal && caller.role !== "admin")
    throw new ClusterError("forbidden", "Only an administrator can configure a framework for another user");
  const account = state.users.find((user) => user.name === name);
  if (!account) {
    const remedy = "Log in, or name an account with --user. `mesolite user add NAME --role framework` creates one";
    throw new ClusterError("notFound", `${oneLine(name, 100)} is not a user account. ${remedy}`);
  }
  const suspension = suspendedText(account);
  if (suspension !== undefined) throw new ClusterError("forbidden", suspension);
  const { role, groups } = userOf(account);
  const teams = teamsOf(state).map((each) => each.name);
  if (role === "admin") {
    if (team === undefined || teams.includes(team)) return { account, team };
    throw new ClusterError("notFound", `The team ${oneLine(team, 100)} does not exist. \`mesolite team list\` shows all teams`);
  }
  const own = teams.filter((each) => groups.includes(`/${each}`));
  if (own.length === 0)
    throw new ClusterError(
      "forbidden",
      `${name} may not run frameworks. That needs a framework account, or a deployer of a whole team`,
    );
  if (team === undefined && own.length > 1)
    throw new ClusterError("invalidField", `${name} is in several teams. Name one with --team: ${own.join(", ")}`);
  if (team !== undefined && !own.includes(team))
    throw new ClusterError("forbidden", `${name} may run frameworks only for these teams: ${own.join(", ")}`);
  return { account, team: team ?? own[0] };
}
