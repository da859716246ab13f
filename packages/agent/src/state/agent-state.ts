import type { AgentInfo, DrainConfig, internal, NetworkInfo, Operation } from "@mesolite/wire";
import type { AgentConfig } from "./config.ts";
import type { AgentCounters } from "./counters.ts";
import type { ExecutorRecord } from "./executor-record.ts";
import type { FrameworkRecord } from "./framework-record.ts";
import type { KeptResources } from "./kept-resources.ts";
import type { TaskRun } from "./task-run.ts";

/**
 * recovering - waits to hear what became of the containers of before;
 * disconnected - knows no leading master;
 * registering - knows one that has not confirmed us yet;
 * running - registered;
 * cleaning - `--recover=cleanup`: ends what it found, then exits;
 * terminating - the master told us to shut down, or we asked to exit: nothing new is accepted.
 */
export type AgentPhase = "recovering" | "disconnected" | "registering" | "running" | "cleaning" | "terminating";

/** All that the agent knows. Owned and mutated by the core inside `step`; everyone else only reads. */
export interface AgentState {
  phase: AgentPhase;
  readonly config: AgentConfig;
  /** As configured; `id` appears with the first registration. */
  info: AgentInfo;
  /** Reservations and volumes; `info.resources` has them as what they were made of. */
  kept: KeptResources;
  readonly pid: string;
  /** The agent's address: what containers without a network of their own report, all the same list. */
  readonly hostNetworks: readonly NetworkInfo[];
  readonly bootId: string;
  /** The machine rebooted since the containers in the store were started. */
  readonly rebooted: boolean;
  /**
   * Text form; drawn anew by every process and with every attempt to register. A launch that carries another one was made before the
   * master knew what runs here: it is dropped, or it could run on resources that were given out again since.
   */
  resourceVersion: string;
  /** The master wants the agent empty, and it is not yet. */
  drain: Drain | undefined;
  masterPid: string | undefined;
  /** From the last confirmation. */
  pingTimeoutMs: number;
  /** The attempt that waits or was sent last; older `registrationDue` timers are stale. */
  registrationAttempt: number;
  /** The connection broke after the last attempt was sent: what was said since may be lost. */
  isReportCut: boolean;
  authentication: Authentication;
  /** When the log last said that the master does not answer. */
  silenceLoggedAtMs: number;
  /** `detectMaster` was asked while a master was known: its answer is news only if it names another one. */
  lookingAgain: boolean;
  /** Frameworks with executors, by id. */
  readonly frameworks: Map<string, FrameworkRecord>;
  /** Frameworks without executors, oldest first; bounded. */
  readonly completedFrameworks: Map<string, FrameworkRecord>;
  /** Whose container it is, by its id: tasks with one of their own, and executors that host tasks. */
  readonly containers: Map<string, TaskRun | ExecutorRecord>;
  /** By `frameworkId/taskId`: updates that are not acknowledged yet. */
  readonly streams: Map<string, UpdateStream>;
  /** By their uuids as text: operations on this agent's resources whose end is not acknowledged yet. */
  readonly operations: Map<string, OperationRecord>;
  /** Uuids of the last that were, oldest first; bounded. */
  readonly acknowledgedOperations: Set<string>;
  /** Sandboxes of the past by path, oldest first. */
  readonly gc: Map<string, GcEntry>;
  gcMaxAgeMs: number;
  /** Why the disk of the work directory counts as full. Launches are rejected meanwhile. */
  diskShortage?: string | undefined;
  readonly startedAtMs: number;
  recoveredAtMs: number | undefined;
  readonly counters: AgentCounters;
  /** `exit` has been asked for: nothing more is done. */
  exiting: boolean;
}

/** The agent's id, once a master has given one. */
export function agentIdOf(state: AgentState): string | undefined {
  return state.info.id?.value;
}

/** An update that waits for its acknowledgement; `sequence` orders it within its task and names it in the store. */
export interface PendingUpdate {
  readonly sequence: number;
  readonly update: internal.StatusUpdate;
}

/** The updates of one task that nobody acknowledged yet: sent one at a time, oldest first, until it is. Never empty. */
export interface UpdateStream {
  readonly frameworkId: string;
  readonly taskId: string;
  readonly pending: readonly PendingUpdate[];
  /** How long to wait after the next send. */
  readonly retryMs: number;
}

/** An operation that this agent has been told, until somebody acknowledges how it ended. */
export interface OperationRecord {
  /** As it is reported. Its `latest_status` is its end, for nothing is left undone here. */
  readonly operation: Operation;
  /** How long to wait after the next send. */
  readonly retryMs: number;
}

/** A sandbox whose container is over, or all that is left of a former agent. */
export interface GcEntry {
  readonly path: string;
  readonly completedAtMs: number;
  /** Where the store remembers it; what was found on the disk is found there again. */
  readonly key?: string;
  /** Its removal has been asked for. */
  readonly removing: boolean;
  /** It could not be removed, and is tried again from then on. */
  readonly retryAtMs?: number;
}

/** How far an agent with a credential has come at its master. It proves itself anew whenever it begins to register. */
export interface Authentication {
  /** Of the attempt that counts: what becomes of earlier ones does not matter any more. */
  readonly number: number;
  /** Since it began to register. */
  readonly attempts: number;
  readonly isDone: boolean;
  /** What the log has said last about why the master does not take this agent: it is not repeated. */
  readonly told?: string;
}

export const notAuthenticated: Authentication = { number: 0, attempts: 0, isDone: false };

/** The master wants this agent empty. Stored, so that a restarted agent goes on with it, and forgotten when nothing is left here. */
export interface Drain {
  readonly config: DrainConfig;
  readonly startedAtMs: number;
}
