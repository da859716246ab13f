import type { AgentReason, Comer, Elsewhere, Holder, OfferChange, RoleReason } from "@mesolite/allocator";
import type { OfferBan } from "../../accounting/offer-ban.ts";
import type { FrameworkPhase } from "../../state/index.ts";
import type { Room } from "./room.ts";

// The answer of GET /explain: the allocator's reasons with the names that people know, each also as a sentence.

export interface ClusterExplanation {
  readonly atMs: number;
  /** Agents that are registered, and those that the master only remembers. */
  readonly agents: { readonly registered: number; readonly recovered: number; readonly unreachable: number };
  readonly frameworks: readonly FrameworkExplanation[];
  /** Where it was said what a task wants. */
  readonly room?: Room;
  /** Pairs of framework and role that were asked about and not looked at: the answer is bounded. */
  readonly leftOut: number;
}

export interface FrameworkExplanation {
  readonly frameworkId: string;
  readonly name: string;
  readonly phase: FrameworkPhase;
  /** Set while --rate_limits holds its scheduler's messages up. */
  readonly held?: { readonly messages: number; readonly text: string };
  /** Set while it leaves updates of tasks without an acknowledgement. */
  readonly unacknowledged?: { readonly tasks: number; readonly text: string };
  readonly roles: readonly RoleAnswer[];
}

export interface RoleAnswer {
  readonly role: string;
  /** Set when no agent at all can be offered; then `agents` is empty. */
  readonly reason?: RoleReason | { readonly kind: "recovering" } | { readonly kind: "noAgents" };
  /** The most important thing in one sentence. */
  readonly text: string;
  readonly share: number;
  readonly roleShare: number;
  /** Most frequent first; machines that are down for maintenance come last; all agents are counted. */
  readonly summary: readonly ReasonCount[];
  readonly agents: readonly AgentAnswer[];
}

export interface ReasonCount {
  readonly kind: AgentReason["kind"] | "machineDown";
  readonly agents: number;
  readonly text: string;
}

export interface AgentAnswer {
  /** Set while it seems lost, and --agent_removal_rate_limit holds its removal up: its tasks count as running. */
  readonly lost?: { readonly because: string; readonly text: string };
  readonly agentId: string;
  readonly hostname: string;
  readonly reason: ReasonAnswer;
  readonly text: string;
  readonly changes: readonly OfferChange[];
  readonly changeTexts: readonly string[];
  /** All that the agent has, so that one sees what could never fit: scalars by name. */
  readonly total: Readonly<Record<string, number>>;
}

/** The allocator's reasons with what the master knows besides. */
export type ReasonAnswer =
  | Exclude<AgentReason, { kind: "agentInactive" | "nothingFree" | "tooSmall" | "quotaLimit" | "wouldBeOffered" }>
  | QuotaAnswer
  | { readonly kind: "agentInactive"; readonly why: OfferBan }
  | ElsewhereAnswer<Extract<AgentReason, Elsewhere>>
  | ComerAnswer<Extract<AgentReason, { kind: "wouldBeOffered" }>>;

type QuotaReason = Extract<AgentReason, { kind: "quotaLimit" }>;

/** Without amounts for those who may not see the role's quota. */
type QuotaAnswer = Pick<QuotaReason, "kind" | "role"> & Partial<QuotaReason>;

type ElsewhereAnswer<R extends Elsewhere> = R extends unknown
  ? Omit<R, "holders"> & { readonly holders: readonly HolderAnswer[] }
  : never;

type ComerAnswer<R> = Omit<R, "first"> & { readonly first?: Comer & { readonly frameworkName: string } };

export interface HolderAnswer extends Holder {
  readonly frameworkName: string;
  /** Of what it holds, the part in offers that it has not answered, as scalars by name; empty: all is used by tasks. */
  readonly offered: Readonly<Record<string, number>>;
}
