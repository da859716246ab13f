import type { Cause, WithoutText } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import { instancesOf, isDiscoveringAgents } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Why an app with `onEveryAgent` is not running on some agents. */
type CoverageCause = WithoutText<Extract<Cause, { kind: "looksForAgents" | "noAgentMatches" | "agentsWithoutInstance" }>>;
type UncoveredAgent = Extract<Cause, { kind: "agentsWithoutInstance" }>["agents"][number];

/** At most this many agents are listed. The others are only counted. */
const maxAgents = 3;

export function coverageCauses(state: MarathonState, app: App, nowMs: number): CoverageCause[] {
  const coverage = state.coverage.get(app.id);
  if (!coverage || isDiscoveringAgents(state, app, nowMs)) return [{ kind: "looksForAgents" }];
  const { open, full } = coverage;
  const matching = instancesOf(state, app);
  if (matching === 0) return [{ kind: "noAgentMatches" }];
  const without = open.size + full.size;
  if (without === 0) return [];
  const named = [...full, ...[...open].map(([id, { host }]) => [id, { host, mismatches: [] }] as const)].slice(0, maxAgents);
  return [
    coverageCause(
      matching,
      without,
      named.map(([agentId, { host, mismatches }]) => ({ agentId, host, mismatches })),
    ),
  ];
}

export function coverageCause(matching: number, without: number, agents: readonly UncoveredAgent[]): CoverageCause {
  const named = agents.slice(0, maxAgents).map(({ agentId, host, mismatches }) => ({ agentId, host, mismatches }));
  return { kind: "agentsWithoutInstance", matching, without, agents: named };
}
