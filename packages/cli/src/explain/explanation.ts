// The parts of GET /v2/apps/{id}/explain (Marathon) and GET /explain (master) that are printed. Times in ms since the epoch.

export interface Worded {
  readonly kind: string;
  readonly text: string;
}

export interface AppExplanation {
  readonly appId: string;
  /** Only of a job: how it is, in place of a count of instances. */
  readonly headline?: string;
  readonly wanted: number;
  readonly running: number;
  readonly scheduled: number;
  readonly waitingSinceMs?: number;
  readonly causes: readonly Cause[];
  /** What comes nearest to fitting first. */
  readonly agents: readonly AgentMisfit[];
  /** If false, `master` is not a reason why the app does not run. */
  readonly waitsForOffers?: boolean;
  readonly master?: RoleExplanation | { readonly problem: string };
  /** Each by itself is enough. Absent from a Marathon of before. */
  readonly help?: readonly { readonly text: string }[];
}

export interface Cause extends Worded {
  /** Of the task that it is about, if it is about one. */
  readonly taskId?: string;
  /** How the stderr of the task that it is about ends, or why that is not known. */
  readonly stderr?: { readonly lines: readonly string[] } | { readonly problem: string };
}

export interface AgentMisfit {
  readonly agentId: string;
  readonly host: string;
  readonly atMs: number;
  readonly mismatches: readonly { readonly text: string }[];
  readonly changes: readonly FitChange[];
  /** All that the agent has, where the master tells. */
  readonly total?: Readonly<Record<string, number>>;
}

interface FitChange extends Worded {
  readonly resource?: string;
  readonly wanted?: number;
}

export interface ClusterExplanation {
  readonly frameworks: readonly FrameworkExplanation[];
  readonly leftOut: number;
}

export interface FrameworkExplanation {
  readonly frameworkId: string;
  readonly name: string;
  readonly phase: string;
  /** Messages of its scheduler that the master holds up. */
  readonly held?: { readonly text: string };
  /** Updates that it has not acknowledged. */
  readonly unacknowledged?: { readonly text: string };
  readonly roles: readonly RoleExplanation[];
}

export interface RoleExplanation {
  readonly role: string;
  readonly text: string;
  /** Set when no agent at all can be offered. */
  readonly reason?: { readonly kind: string };
  readonly summary: readonly { readonly kind: string; readonly agents: number; readonly text: string }[];
  readonly agents: readonly AgentExplanation[];
}

export interface AgentExplanation {
  readonly agentId: string;
  readonly hostname: string;
  readonly reason: { readonly kind: string };
  readonly text: string;
  readonly changeTexts: readonly string[];
}
