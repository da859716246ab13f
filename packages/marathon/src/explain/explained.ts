import type { Patch } from "../matching/fitting-patch.ts";

/** Causes of who looks for a place: what agents offer, and what the master withholds, tells more. */
const searches: ReadonlySet<string> = new Set(["noOffers", "offersDoNotFit", "agentsWithoutInstance", "noAgentMatches"]);

export function isSearch(kind: string): boolean {
  return searches.has(kind);
}

export type Amounts = Readonly<Record<string, number>>;

/** What a master tells of its agents as a whole. Offers show only what is free there, cut to what quota allows. */
export interface Room {
  readonly largeEnough: number;
  readonly nearest?: AgentRoom;
  /** Those that were asked about and are there. */
  readonly agents: readonly AgentRoom[];
  /** What quota leaves the role over all agents; absent from a master of before. */
  readonly limitLeft?: Amounts;
  readonly headroomLeft?: Amounts;
}

interface AgentRoom {
  readonly agentId: string;
  readonly hostname: string;
  readonly total: Amounts;
}

/** The parts of an explained app, as its JSON has them, that become more exact. */
export interface Explained {
  readonly role?: string;
  readonly needs: Amounts;
  readonly causes: readonly Worded[];
  readonly agents: readonly {
    readonly agentId: string;
    readonly host: string;
    readonly changes: readonly Worded[];
    readonly patch?: Patch | undefined;
    readonly total?: Amounts;
  }[];
}

export interface Worded {
  readonly kind: string;
  readonly text: string;
  /** Of a cause that no agent is large enough for: the one that comes nearest. */
  readonly nearest?: AgentRoom;
  readonly leftMs?: number;
  /** Of a task that failed. */
  readonly message?: string;
  readonly failures?: number;
  readonly role?: string;
  readonly lacking?: Amounts;
  readonly resource?: string;
  readonly by?: number;
  readonly wanted?: number;
  /** Ports that the agent has not offered, or names of secrets. */
  readonly missing?: readonly (number | string)[];
  /** The constraint that is in the way. */
  readonly drop?: readonly string[];
}
