import type { Viewer } from "@mesolite/http-api";
import { seesFramework, seesFrameworkId } from "../../permissions/visibility.ts";
import type { AgentRecord, CompletedFramework, FrameworkRecord, MasterState, OfferRecord } from "../../state/index.ts";
import { type ClusterLine, lineText, machineRows, missingLine, roleRows } from "./cluster-lines.ts";
import { agentRow, frameworkRow, offerRow } from "./rows.ts";

/**
 * How long an offer must be outstanding before it is reported. Short-lived offers are of no interest, and there can be thousands
 * per second.
 */
const heldMs = 1_000;

/**
 * The maximum number of rows of each kind that one poll reports, so that a poll takes only a few milliseconds. The remaining rows
 * follow in the next poll.
 */
const maxRows = 1_000;

/**
 * Polls the state for changes that are not published as events. These are changes to agents (including their used resources),
 * frameworks, outstanding offers, roles and machines. A record in the state is replaced when it changes, so polling 10,000 agents
 * takes only 10,000 identity comparisons. A subscriber that joined since the last poll receives some changes twice, which is
 * harmless.
 */
export class ClusterWatch {
  readonly #agents: ChangeTracker<AgentRecord>;
  readonly #frameworks: ChangeTracker<FrameworkRecord>;
  readonly #completed: ChangeTracker<CompletedFramework>;
  readonly #offers = new ChangeTracker<OfferRecord>(new Map(), Object.is);
  #settings: readonly unknown[] = [];
  #unreachable: readonly string[] = [];
  /** The text of the last line about missing agents. */
  #missing: string;
  /** Hostnames of unreachable agents, kept here because the master discards them. */
  readonly #lostHosts = new Map<string, string>();

  constructor(state: MasterState) {
    this.#agents = new ChangeTracker(state.agents, isSameAgentRow);
    this.#missing = lineText(missingLine(state));
    this.#frameworks = new ChangeTracker(state.frameworks, Object.is);
    this.#completed = new ChangeTracker(state.completedFrameworks, Object.is);
  }

  poll(state: MasterState, nowMs: number): Changes {
    const settings = [...state.quotas.values(), ...state.weights.keys(), ...state.weights.values(), ...state.machines.values()];
    const hasNewSettings = !isSameList(settings, this.#settings);
    this.#settings = settings;
    return {
      ...this.#pollAgents(state),
      missing: this.#pollMissing(state),
      frameworks: this.#frameworks.poll(state.frameworks).changed,
      completed: this.#completed.poll(state.completedFrameworks).changed,
      offers: this.#offers.poll(heldOffers(state, nowMs)),
      hasNewSettings,
    };
  }

  /**
   * Returns a line that lists the agents that became unreachable most recently. The list is truncated, because a longer one would
   * not be useful.
   */
  unreachable({ unreachableAgents }: MasterState): ClusterLine {
    const newest = [...unreachableAgents.values()].slice(-maxRows);
    return { unreachable: newest.map(({ id, unreachableSinceMs }) => [id, unreachableSinceMs, this.#lostHosts.get(id) ?? ""]) };
  }

  #pollMissing(state: MasterState): ClusterLine | undefined {
    const [before, line] = [this.#missing, missingLine(state)];
    this.#missing = lineText(line);
    return this.#missing === before ? undefined : line;
  }

  #pollAgents(state: MasterState): Pick<Changes, "agents" | "unreachable"> {
    const agents = this.#agents.poll(state.agents);
    for (const { id, info } of agents.gone) if (state.unreachableAgents.has(id)) this.#lostHosts.set(id, info.hostname);
    const unreachable = [...state.unreachableAgents.keys()].slice(-maxRows);
    if (isSameList(unreachable, this.#unreachable)) return { agents };
    this.#unreachable = unreachable;
    for (const id of this.#lostHosts.keys()) if (!state.unreachableAgents.has(id)) this.#lostHosts.delete(id);
    return { agents, unreachable: this.unreachable(state) };
  }
}

/** Returns the lines for the changes that the viewer may see. The result may be empty. */
export function changeLines(changes: Changes, seen: { readonly state: MasterState; readonly viewer: Viewer }): readonly string[] {
  const { state, viewer } = seen;
  const { agents, unreachable, missing, offers, hasNewSettings } = changes;
  const lines: ClusterLine[] = [];
  if (agents.changed.length > 0) lines.push({ agents: agents.changed.map(agentRow) });
  if (agents.gone.length > 0) lines.push({ agentsGone: agents.gone.map(({ id }) => id) });
  if (unreachable) lines.push(unreachable);
  if (missing) lines.push(missing);
  const frameworks = [
    ...changes.frameworks.map((framework) => ({ framework, unregisteredAtMs: 0 })),
    ...changes.completed,
  ].filter(({ framework }) => seesFramework(viewer, framework.info));
  if (frameworks.length > 0)
    lines.push({
      frameworks: frameworks.map(({ framework, unregisteredAtMs }) => frameworkRow(framework, unregisteredAtMs, viewer)),
    });
  const isVisible = ({ frameworkId }: OfferRecord): boolean => seesFrameworkId(viewer, state, frameworkId);
  const held = offers.changed.filter(isVisible);
  if (held.length > 0) lines.push({ offers: held.map(offerRow) });
  const removed = offers.gone.filter(isVisible);
  if (removed.length > 0) lines.push({ offersGone: removed.map(({ id }) => id) });
  if (hasNewSettings) lines.push({ roles: roleRows(seen), machines: machineRows(seen) });
  return lines.map(lineText);
}

interface Change<T> {
  readonly changed: readonly T[];
  readonly gone: readonly T[];
}

/** The changes between two polls, for {@link changeLines}. */
export interface Changes {
  readonly agents: Change<AgentRecord>;
  /** Set if the list of unreachable agents changed. */
  readonly unreachable?: ClusterLine;
  /** Set if the list of missing agents or the pause of removals changed. */
  readonly missing?: ClusterLine | undefined;
  readonly frameworks: readonly FrameworkRecord[];
  readonly completed: readonly CompletedFramework[];
  readonly offers: Change<OfferRecord>;
  /** Whether quota, weights or the maintenance schedule changed. */
  readonly hasNewSettings: boolean;
}

/** Detects changes by remembering each record as it was last reported. */
class ChangeTracker<T> {
  readonly #records: Map<string, T>;
  readonly #isSame: (before: T, now: T) => boolean;

  constructor(records: ReadonlyMap<string, T>, isSame: (before: T, now: T) => boolean) {
    this.#records = new Map(records);
    this.#isSame = isSame;
  }

  poll(now: ReadonlyMap<string, T>): Change<T> {
    const changed: T[] = [];
    for (const [id, record] of now) {
      const before = this.#records.get(id);
      if (before !== undefined && this.#isSame(before, record)) continue;
      if (changed.length >= maxRows) break;
      changed.push(record);
      this.#records.set(id, record);
    }
    const gone: T[] = [];
    for (const [id, record] of this.#records) {
      if (now.has(id)) continue;
      gone.push(record);
      this.#records.delete(id);
    }
    return { changed, gone };
  }
}

/**
 * Whether two versions of an agent's record produce the same row. Changes to offered resources are ignored, because the offer
 * rows report them.
 */
function isSameAgentRow(before: AgentRecord, now: AgentRecord): boolean {
  return (
    before === now ||
    (before.info === now.info &&
      before.total === now.total &&
      before.used === now.used &&
      before.drain === now.drain &&
      before.deactivated === now.deactivated &&
      before.connected === now.connected)
  );
}

function heldOffers({ offers }: MasterState, nowMs: number): ReadonlyMap<string, OfferRecord> {
  const held = new Map<string, OfferRecord>();
  for (const [id, offer] of offers) if (offer.madeAtMs <= nowMs - heldMs && !offer.accepted) held.set(id, offer);
  return held;
}

function isSameList(left: readonly unknown[], right: readonly unknown[]): boolean {
  return left.length === right.length && left.every((item, i) => item === right[i]);
}
