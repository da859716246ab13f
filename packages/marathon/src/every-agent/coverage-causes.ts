import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { instancesOf, isLookingAround } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** What keeps an app with `onEveryAgent` from being on some agents, as far as these have to do with it. */
export type CoverageCause =
  /** Offers of all agents are under way. */
  | { readonly kind: "looksForAgents" }
  /** It starts on the first one that does. */
  | { readonly kind: "noAgentMatches" }
  | {
      readonly kind: "agentsWithoutInstance";
      readonly matching: number;
      readonly without: number;
      /** The first few of them. Without mismatches: it has offered nothing since its last task ended there. */
      readonly agents: readonly BareAgent[];
    };

interface BareAgent {
  readonly agentId: string;
  readonly host: string;
  readonly mismatches: readonly Mismatch[];
}

/** Of more agents a reader needs the number. */
const maxAgents = 3;

export function coverageCauses(state: MarathonState, app: App, nowMs: number): CoverageCause[] {
  const coverage = state.coverage.get(app.id);
  if (!coverage || isLookingAround(state, app, nowMs)) return [{ kind: "looksForAgents" }];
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

export function coverageCause(matching: number, without: number, agents: readonly BareAgent[]): CoverageCause {
  const named = agents.slice(0, maxAgents).map(({ agentId, host, mismatches }) => ({ agentId, host, mismatches }));
  return { kind: "agentsWithoutInstance", matching, without, agents: named };
}
