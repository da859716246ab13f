// Implements --probe_agents. Pings are 15 s apart by default, which is too slow to show a failed machine to an operator. A probe
// is an additional ping to an agent that has been silent for half of that time, so it at most doubles the default ping traffic.
// It has its own sender, to which Mesolite and Apache Mesos agents both reply, and its reply never counts as a reply to a ping.
//
// Silence is counted in rounds of one second instead of being read from the clock. A pause of the master is therefore a single
// round, however long it lasts, and an agent always has several rounds to reply.
import { patchAgent } from "../accounting/agents.ts";
import type { MasterTimerEvent } from "../events.ts";
import { probeSender } from "../protocol/inbound.ts";
import { log, setTimer, type Turn } from "../turn.ts";

const roundMs = 1_000;
const roundsPerProbe = 8;
const roundsUntilMissing = 12;
/** A round is spread over its second in slices of about this many agents, so that probes are not sent in one burst. */
const agentsPerSlice = 250;
/** Each slice scans all agents, so a large cluster gets larger slices instead of more of them. */
const maxSlices = 10;

export function startProbing(turn: Turn): void {
  if (turn.state.flags.probesAgents) setTimer(turn, roundMs, { kind: "probeDue", slice: 0, slices: 1 });
}

/** Counts one round of silence for a slice of the agents, and probes or reports those that have been silent for too long. */
export function probeAgents(turn: Turn, { slice, slices }: Extract<MasterTimerEvent, { kind: "probeDue" }>): void {
  const { observers, agents } = turn.state;
  for (const [id, observer] of observers) {
    if (observer.number % slices !== slice) continue;
    const rounds = (observer.silentRounds ?? 0) + 1;
    observer.silentRounds = rounds;
    const agent = agents.get(id);
    if (agent?.connected && rounds % roundsPerProbe === 0) {
      const message = { name: "mesos.internal.PingSlaveMessage", body: { connected: true } } as const;
      turn.effects.push({ kind: "send", to: agent.pid, from: probeSender, message });
    }
    if (!agent || rounds !== roundsUntilMissing) continue;
    patchAgent(turn, id, { missingSinceMs: turn.nowMs });
    log(turn, "warn", `Agent ${id} (${agent.info.hostname}) is missing: it has not responded for ${rounds} s`);
  }
  const next =
    slice + 1 < slices
      ? { slice: slice + 1, slices }
      : { slice: 0, slices: Math.min(Math.floor(observers.size / agentsPerSlice) + 1, maxSlices) };
  setTimer(turn, Math.round(roundMs / next.slices), { kind: "probeDue", ...next });
}

/** Records that an agent has replied to a ping or a probe, or has reregistered. */
export function agentResponded(turn: Turn, agentId: string): void {
  const observer = turn.state.observers.get(agentId);
  if (observer?.silentRounds !== undefined) observer.silentRounds = 0;
  const agent = turn.state.agents.get(agentId);
  if (agent?.missingSinceMs === undefined) return;
  patchAgent(turn, agentId, { missingSinceMs: undefined });
  log(turn, "info", `Agent ${agentId} (${agent.info.hostname}) is responding again`);
}
