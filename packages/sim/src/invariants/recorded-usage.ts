import type { AgentState } from "@mesolite/agent";
import { type MasterState, snapshotLedger, usageFlushIntervalMs } from "@mesolite/master";
import type { Resources } from "@mesolite/resources";
import { isTerminal } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** The time from the first to the last moment at which any master or agent considered a task or an executor alive. */
interface Lifetime {
  readonly frameworkId: string;
  readonly agentId: string;
  cpus: number;
  readonly fromMs: number;
  untilMs: number;
  /** Whether an agent reported it after a failover. Its usage then depends on the clocks of several processes. */
  wasRecovered: boolean;
}

/** A period in which one master held a task or an executor. */
interface Span {
  readonly lifetime: Lifetime;
  readonly cpus: number;
  readonly fromMs: number;
  untilMs: number | undefined;
  /** For a task that its agent reported after a failover, the time of its first status. */
  readonly recoveredFromMs: number | undefined;
  /** The last step of the term after which the master held it. */
  lastStep: number;
}

interface Term {
  readonly spans: Span[];
  /** By task definition or executor record. */
  readonly open: Map<object, Span>;
  steps: number;
  awaitedAgents: ReadonlySet<string>;
  steppedAtMs: number;
  /** The time of the last step whose writes are known to be durable. */
  durableAtMs: number;
}

/** Two clocks differ by at most this fraction of the elapsed time. */
const drift = 0.02;
/** A write may follow its timer by a few batches. */
const maxLossMs = usageFlushIntervalMs * (1 + drift) + 1_000;

/**
 * Compares each framework's CPU time in the usage ledger with what ran. The ledger never has more than the lifetimes of the
 * framework's tasks and executors. It has at least the time for which masters held them, except for the last flush interval of
 * each term. For a task that an agent reports as running after a failover, it also has that interval and the time without a leader.
 */
export class RecordedUsage {
  readonly #startMs: number;
  readonly #lifetimes = new Map<string, Lifetime>();
  readonly #terms = new WeakMap<MasterState, Term>();
  /** The terms that wrote to the store, in order. */
  readonly #durableTerms = new Set<Term>();
  readonly #onAgents = new Map<string, ReadonlyMap<object, Lifetime>>();

  constructor(nowMs: number) {
    this.#startMs = nowMs;
  }

  agentStepped(name: string, { frameworks, info }: AgentState, nowMs: number): void {
    const before = this.#onAgents.get(name);
    for (const lifetime of before?.values() ?? []) lifetime.untilMs = nowMs;
    const alive = new Map<object, Lifetime>();
    const agentId = info.id?.value ?? "";
    for (const { id: frameworkId, runs, executors } of frameworks.values()) {
      const see = (kind: string, id: string, what: { readonly resources?: Resources | undefined }): void =>
        void alive.set(what, before?.get(what) ?? this.#lifetimeOf(kind, { ...what, id, frameworkId, agentId }, nowMs));
      for (const [id, { task }] of runs) if (!isTerminal(task.state)) see("task", id, task.info);
      for (const [id, executor] of executors) if (executor.phase !== "ended") see("executor", id, executor.info);
    }
    this.#onAgents.set(name, alive);
  }

  masterStepped(state: MasterState, nowMs: number): void {
    let term = this.#terms.get(state);
    if (!term) {
      term = { spans: [], open: new Map(), steps: 0, awaitedAgents: new Set(), steppedAtMs: 0, durableAtMs: 0 };
      this.#terms.set(state, term);
    }
    const { open } = term;
    const step = ++term.steps;
    for (const { active } of state.tasks.values())
      for (const task of active.values()) {
        if (!isTerminal(task.state)) {
          const firstStatusMs = (task.statuses[0]?.timestamp ?? Infinity) * 1000;
          const span = open.get(task.definition) ?? this.#openSpan(term, task.definition, "task", task, nowMs, firstStatusMs);
          span.lastStep = step;
        } else if (term.awaitedAgents.has(task.agentId)) this.#lifetimeOf("task", task, nowMs).wasRecovered = true;
      }
    for (const byFramework of state.executors.values())
      for (const byId of byFramework.values())
        for (const executor of byId.values()) {
          const span = open.get(executor) ?? this.#openSpan(term, executor, "executor", executor, nowMs);
          span.lastStep = step;
        }
    for (const [key, span] of open) {
      span.lifetime.untilMs = nowMs;
      if (span.lastStep === step) continue;
      span.untilMs = nowMs;
      open.delete(key);
    }
    term.steppedAtMs = nowMs;
    if (term.awaitedAgents.size !== state.recoveredAgents.size) term.awaitedAgents = new Set(state.recoveredAgents.keys());
  }

  /** Called when a master performs an externally visible effect, which implies that its earlier writes are durable. */
  masterActs(state: MasterState): void {
    const term = this.#terms.get(state);
    if (!term) return;
    term.durableAtMs = term.steppedAtMs;
    this.#durableTerms.add(term);
  }

  /** @param masterNowMs the time on the leading master's clock */
  check(leader: MasterState, masterNowMs: number, nowMs: number): void {
    this.masterStepped(leader, nowMs);
    const recorded = new Sums();
    for (const bucket of snapshotLedger(leader, masterNowMs))
      for (const { framework, amounts: used } of bucket.rows()) recorded.add(framework?.id ?? "", used[0] + used[3]);
    const [ran, tolerance] = [new Sums(), new Sums()];
    for (const { frameworkId, cpus, fromMs, untilMs, wasRecovered } of this.#lifetimes.values()) {
      ran.add(frameworkId, cpus * (untilMs - fromMs));
      tolerance.add(frameworkId, cpus * (2 + drift * (wasRecovered ? untilMs - this.#startMs : untilMs - fromMs)));
    }
    const certain = this.#certainUsage(this.#terms.get(leader), nowMs);
    for (const id of new Set([...recorded.keys(), ...certain.keys()])) {
      const text = (sums: Sums): string => `${(sums.of(id) / 1000).toFixed(1)} CPU seconds`;
      if (recorded.of(id) > ran.of(id) + tolerance.of(id))
        throw new Violation("usage", `the ledger has ${text(recorded)} for framework ${id}, but only ${text(ran)} ran`);
      if (recorded.of(id) < certain.of(id) - tolerance.of(id))
        throw new Violation("usage", `the ledger has ${text(recorded)} for framework ${id}, but must have ${text(certain)}`);
    }
  }

  #openSpan(term: Term, key: object, kind: string, holder: Holder, nowMs: number, firstStatusMs?: number): Span {
    const isRecovered = term.awaitedAgents.has(holder.agentId);
    const lifetime = this.#lifetimeOf(kind, holder, nowMs);
    lifetime.wasRecovered ||= isRecovered;
    const recoveredFromMs = isRecovered ? firstStatusMs : undefined;
    const span = { lifetime, cpus: cpusOf(holder), fromMs: nowMs, untilMs: undefined, recoveredFromMs, lastStep: term.steps };
    term.spans.push(span);
    term.open.set(key, span);
    return span;
  }

  #certainUsage(leading: Term | undefined, nowMs: number): Sums {
    const certain = new Sums();
    /** For each task that was alive when a term ended, the time up to which it is in `certain`. */
    const countedUntilMs = new Map<Lifetime, number>();
    let hasCheckpoint = false;
    for (const term of this.#durableTerms) {
      const storedUntilMs = term === leading ? nowMs : term.durableAtMs - maxLossMs;
      const countsGap = hasCheckpoint;
      for (const { lifetime, cpus, fromMs, untilMs, recoveredFromMs } of term.spans) {
        const earlierMs = recoveredFromMs === undefined || !countsGap ? undefined : countedUntilMs.get(lifetime);
        const sinceMs = Math.min(fromMs, Math.max(earlierMs ?? Infinity, recoveredFromMs ?? Infinity));
        const isStored = fromMs < storedUntilMs;
        if (isStored) certain.add(lifetime.frameworkId, cpus * (Math.min(untilMs ?? Infinity, storedUntilMs) - sinceMs));
        hasCheckpoint ||= isStored;
        if (untilMs === undefined) countedUntilMs.set(lifetime, isStored ? storedUntilMs : sinceMs);
        else countedUntilMs.delete(lifetime);
      }
      // The time without a leader is not counted for an agent that was marked unreachable before it reregistered.
      const held = new Set(term.spans.map(({ lifetime }) => lifetime));
      for (const lifetime of countedUntilMs.keys())
        if (!held.has(lifetime) && !term.awaitedAgents.has(lifetime.agentId)) countedUntilMs.delete(lifetime);
    }
    return certain;
  }

  #lifetimeOf(kind: string, holder: Holder, nowMs: number): Lifetime {
    const { frameworkId, agentId, id } = holder;
    const key = `${kind} ${agentId} ${frameworkId} ${id}`;
    const lifetime = this.#lifetimes.get(key) ?? {
      frameworkId,
      agentId,
      cpus: 0,
      fromMs: nowMs,
      untilMs: nowMs,
      wasRecovered: false,
    };
    lifetime.cpus = Math.max(lifetime.cpus, cpusOf(holder));
    this.#lifetimes.set(key, lifetime);
    return lifetime;
  }
}

interface Holder {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly resources?: Resources | undefined;
}

/** Includes revocable CPUs, because the ledger records them too. */
function cpusOf({ resources = [] }: Holder): number {
  return resources.reduce((sum, { name, scalar }) => sum + (name === "cpus" ? (scalar?.value ?? 0) : 0), 0);
}

/** CPU milliseconds by framework ID. */
class Sums extends Map<string, number> {
  of(frameworkId: string): number {
    return this.get(frameworkId) ?? 0;
  }

  add(frameworkId: string, cpuMs: number): void {
    this.set(frameworkId, this.of(frameworkId) + cpuMs);
  }
}
