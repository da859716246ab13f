import type { Viewer } from "@mesolite/http-api";
import { seesFramework, seesFrameworkId } from "../../permissions/visibility.ts";
import type { AgentRecord, CompletedFramework, FrameworkRecord, MasterState, OfferRecord } from "../../state/index.ts";
import { type ClusterLine, lineText, machineRows, roleRows } from "./cluster-lines.ts";
import { agentRow, frameworkRow, offerRow } from "./rows.ts";

/** Offers that are answered sooner are nobody's concern, and there are thousands of them a second. */
const heldMs = 1_000;

/** So many rows of each kind are told at a look: a few milliseconds' worth. The others come with the next one. */
const mostRows = 1_000;

/**
 * Finds what has changed since it looked last, of all that no event tells: agents with what is used of them, frameworks, offers that are held, roles,
 * machines. The state's records are replaced when they change, so that a look at 10,000 agents is as many comparisons. Who has joined since the last look
 * hears of some changes twice, which changes nothing.
 */
export class ClusterWatch {
  readonly #agents: Seen<AgentRecord>;
  readonly #frameworks: Seen<FrameworkRecord>;
  readonly #completed: Seen<CompletedFramework>;
  readonly #offers = new Seen<OfferRecord>(new Map(), Object.is);
  #settings: readonly unknown[] = [];
  #unreachable: readonly string[] = [];
  /** Hosts of agents that were seen, while they are unreachable: the master forgets them. */
  readonly #lostHosts = new Map<string, string>();

  constructor(state: MasterState) {
    this.#agents = new Seen(state.agents, isSameToReaders);
    this.#frameworks = new Seen(state.frameworks, Object.is);
    this.#completed = new Seen(state.completedFrameworks, Object.is);
  }

  look(state: MasterState, nowMs: number): Changes {
    const settings = [...state.quotas.values(), ...state.weights.keys(), ...state.weights.values(), ...state.machines.values()];
    const hasNewSettings = !isSameList(settings, this.#settings);
    this.#settings = settings;
    return {
      ...this.#lookAtAgents(state),
      frameworks: this.#frameworks.look(state.frameworks).changed,
      completed: this.#completed.look(state.completedFrameworks).changed,
      offers: this.#offers.look(heldOffers(state, nowMs)),
      hasNewSettings,
    };
  }

  /** The newest agents that are out of reach, as a line: more of them help nobody. */
  unreachable({ unreachableAgents }: MasterState): ClusterLine {
    const newest = [...unreachableAgents.values()].slice(-mostRows);
    return { unreachable: newest.map(({ id, unreachableSinceMs }) => [id, unreachableSinceMs, this.#lostHosts.get(id) ?? ""]) };
  }

  #lookAtAgents(state: MasterState): Pick<Changes, "agents" | "unreachable"> {
    const agents = this.#agents.look(state.agents);
    for (const { id, info } of agents.gone) if (state.unreachableAgents.has(id)) this.#lostHosts.set(id, info.hostname);
    const unreachable = [...state.unreachableAgents.keys()].slice(-mostRows);
    if (isSameList(unreachable, this.#unreachable)) return { agents };
    this.#unreachable = unreachable;
    for (const id of this.#lostHosts.keys()) if (!state.unreachableAgents.has(id)) this.#lostHosts.delete(id);
    return { agents, unreachable: this.unreachable(state) };
  }
}

/** What a look has found, as lines for somebody who sees this much of it. None when nothing has changed for him. */
export function changeLines(changes: Changes, seen: { readonly state: MasterState; readonly viewer: Viewer }): readonly string[] {
  const { state, viewer } = seen;
  const { agents, unreachable, offers, hasNewSettings } = changes;
  const told: ClusterLine[] = [];
  if (agents.changed.length > 0) told.push({ agents: agents.changed.map(agentRow) });
  if (agents.gone.length > 0) told.push({ agentsGone: agents.gone.map(({ id }) => id) });
  if (unreachable) told.push(unreachable);
  const frameworks = [
    ...changes.frameworks.map((framework) => ({ framework, unregisteredAtMs: 0 })),
    ...changes.completed,
  ].filter(({ framework }) => seesFramework(viewer, framework.info));
  if (frameworks.length > 0)
    told.push({
      frameworks: frameworks.map(({ framework, unregisteredAtMs }) => frameworkRow(framework, unregisteredAtMs, viewer)),
    });
  const isSeen = ({ frameworkId }: OfferRecord): boolean => seesFrameworkId(viewer, state, frameworkId);
  const held = offers.changed.filter(isSeen);
  if (held.length > 0) told.push({ offers: held.map(offerRow) });
  const over = offers.gone.filter(isSeen);
  if (over.length > 0) told.push({ offersGone: over.map(({ id }) => id) });
  if (hasNewSettings) told.push({ roles: roleRows(seen), machines: machineRows(seen) });
  return told.map(lineText);
}

interface Change<T> {
  readonly changed: readonly T[];
  readonly gone: readonly T[];
}

/** What has changed between two looks, for {@link changeLines}. */
export interface Changes {
  readonly agents: Change<AgentRecord>;
  /** Where other ones are than before. */
  readonly unreachable?: ClusterLine;
  readonly frameworks: readonly FrameworkRecord[];
  readonly completed: readonly CompletedFramework[];
  readonly offers: Change<OfferRecord>;
  /** Quota, weights or the maintenance schedule are other ones. */
  readonly hasNewSettings: boolean;
}

/** Records as they were told last. */
class Seen<T> {
  readonly #records: Map<string, T>;
  readonly #isSame: (before: T, now: T) => boolean;

  constructor(records: ReadonlyMap<string, T>, isSame: (before: T, now: T) => boolean) {
    this.#records = new Map(records);
    this.#isSame = isSame;
  }

  look(now: ReadonlyMap<string, T>): Change<T> {
    const changed: T[] = [];
    for (const [id, record] of now) {
      const before = this.#records.get(id);
      if (before !== undefined && this.#isSame(before, record)) continue;
      if (changed.length >= mostRows) break;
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

/** An agent's record is also replaced whenever something of it is offered, which is told by the offers that are held. */
function isSameToReaders(before: AgentRecord, now: AgentRecord): boolean {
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
