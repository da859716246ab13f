/** Finds out whether a new agent with the host name of a pinned machine has that machine's data. */
import type { HostPathQuery } from "@mesolite/base";
import { confirmPath } from "../instances/pin-hosts.ts";
import { hasPath } from "../state/host-pins.ts";
import type { AgentInfo } from "../model/instance.ts";
import type { HostPathsCheckedEvent } from "../model/volume-report.ts";
import { parentId } from "../runspec/path-id.ts";
import { agentsOnHost } from "../state/known-agents.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { absentPollIntervalMs, pollWithin } from "../volumes/track-named.ts";

function* unconfirmed({ hostPins, agents, root }: MarathonState): Generator<readonly [appId: string, AgentInfo, HostPathQuery]> {
  for (const { appId, paths, hosts } of hostPins.values())
    for (const host of root.groups.has(parentId(appId)) ? hosts : [])
      for (const agent of agentsOnHost(agents, host.host))
        for (const path of paths) if (!hasPath(host, agent.agentId, path)) yield [appId, agent, { path, agentId: host.agentId }];
}

/** Returns the open questions, by the ID of the agent to ask. */
export function hostPathQueries(state: MarathonState): ReadonlyMap<string, readonly HostPathQuery[]> {
  const byAgent = new Map<string, HostPathQuery[]>();
  for (const [, { agentId }, query] of unconfirmed(state)) if (!byAgent.get(agentId)?.push(query)) byAgent.set(agentId, [query]);
  return byAgent;
}

export function onHostPathsChecked(turn: Turn, event: HostPathsCheckedEvent): void {
  for (const [appId, agent, { path, agentId }] of [...unconfirmed(turn.state)]) {
    if (agent.agentId !== event.agentId) continue;
    confirmPath(
      turn,
      appId,
      path,
      agent,
      event.present.some((one) => one.path === path && one.agentId === agentId),
    );
  }
  pollWithin(turn, absentPollIntervalMs); // The poll shows whether the previous agent is gone.
}
