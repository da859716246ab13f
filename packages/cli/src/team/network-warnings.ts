import type { NetworkList, NetworkMember, Team } from "@mesolite/api";
import { isNetworkOf, listsNetwork } from "@mesolite/http-api";
import { attempt, marathonAt } from "../cluster/request.ts";
import { emptyNetworkNote } from "../networks/empty-network-note.ts";

type NetworkedTeam = Pick<Team, "name" | "policy" | "runAs" | "subgroups">;

/** Compares the networks that a team's policy allows with those that are in use. */
export async function networkWarnings(team: NetworkedTeam, marathon: string): Promise<string[]> {
  const list = await attempt(marathonAt(marathon).networks.list());
  if (list.kind === "notFound") return [];
  const granted = team.policy.networks?.filter((entry) => entry.startsWith("/")) ?? [];
  const warnings =
    list.kind === "failed"
      ? [`running tasks stay on a withdrawn network. Check "mesolite networks", which has just failed: ${list.message}`]
      : [...granted.flatMap((id) => emptyNetworkNote(id, list.value) ?? []), ...withdrawnWarnings(team, list.value)];
  return warnings.map((warning) => `Team ${team.name}: ${warning}`);
}

function withdrawnWarnings({ name, policy, runAs, subgroups }: NetworkedTeam, { networks }: NetworkList): string[] {
  const groups = runAs.length > 0 ? [`/${name}`] : Object.keys(subgroups);
  const isOwn = ({ id, kind }: NetworkMember): boolean =>
    groups.some((group) => `${kind === "job" ? `/${id.replaceAll(".", "/")}` : id}/`.startsWith(`${group}/`));
  return networks.flatMap(({ id, members }) => {
    if (isNetworkOf(`/${name}`, id) || listsNetwork({ apps: [], networks: policy.networks ?? [] }, id)) return [];
    const commands = members
      .filter((member) => isOwn(member) && member.addresses.length > 0)
      .map((member) => `\n  mesolite ${member.kind === "job" ? "queue cancel" : "restart"} ${member.id}`);
    if (commands.length === 0) return [];
    return `running tasks are still on the withdrawn network ${id}, and can connect to its members. To disconnect them, run:${commands.join("")}`;
  });
}
