/**
 * Apps with `onEveryAgent` have one instance on each agent that matches, also on those that come later. Marathon learns of agents by their
 * offers alone: what it knows of those without an instance stands here. It is not stored, for a new leader is offered all agents anew.
 */
import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import type { InstanceIndex } from "./instance-index.ts";

export interface Coverage {
  /** Of the definition that the agents were compared with. */
  readonly configVersion: string;
  /** Until then all agents are expected to offer what they have: nobody can say yet how many match. */
  lookUntilMs: number;
  /** Agents that are to have an instance as soon as they offer something. */
  readonly open: Map<string, Vacancy>;
  /** Agents that match, and offer too little. */
  readonly full: Map<string, FullAgent>;
  /** Something that has nothing to do with agents keeps the app from being launched. */
  isHeld: boolean;
}

interface Vacancy {
  readonly host: string;
  /** Since when nothing but an offer is missing. */
  sinceMs: number;
  isAskedFor: boolean;
  /** It has not offered anything for so long that nobody waits for it. */
  isSilent: boolean;
}

export interface FullAgent {
  readonly host: string;
  readonly sinceMs: number;
  readonly mismatches: readonly Mismatch[];
}

/** Nothing is free on an agent that has not offered anything for so long, or it is gone. */
export const patienceMs = 30_000;

/** What is read of the state. */
interface View {
  readonly coverage: ReadonlyMap<string, Coverage>;
  readonly instances: InstanceIndex;
}

/** How many agents match as far as anybody knows: the number of instances that clients are told. */
export function instancesOf(state: View, app: App): number {
  const coverage = app.onEveryAgent && state.coverage.get(app.id);
  return coverage
    ? present(state, app) + coverage.open.size + coverage.full.size
    : app.onEveryAgent
      ? present(state, app)
      : app.instances;
}

/** The definition as clients are shown it. */
export function shownApp(state: View, app: App): App {
  return app.onEveryAgent ? { ...app, instances: instancesOf(state, app) } : app;
}

/**
 * The definition with the number of instances that can be had now, for everything that compares numbers: an agent without room, or one that is
 * silent, holds nothing up.
 */
export function sized(state: View, app: App): App {
  if (!app.onEveryAgent) return app;
  const vacancies = [...(state.coverage.get(app.id)?.open.values() ?? [])];
  return { ...app, instances: present(state, app) + vacancies.filter(({ isSilent }) => !isSilent).length };
}

/** One that is being replaced has its place still. */
function present({ instances }: View, { id }: App): number {
  const { counted, leaving } = instances.tallyOf(id);
  return counted + leaving;
}

interface Seen extends Pick<View, "coverage"> {
  readonly offers: ReadonlyMap<string, unknown>;
  readonly isSubscribed: boolean;
}

/** Until offers have been looked at, nobody knows where the app belongs. */
export function isLookingAround({ coverage, offers, isSubscribed }: Seen, app: App, nowMs: number): boolean {
  if (!app.onEveryAgent) return false;
  const known = coverage.get(app.id);
  return !known || !isSubscribed || nowMs < known.lookUntilMs || offers.size > 0;
}

/** An agent is gone, or is being emptied: it is known again when it offers something. */
export function forgetAgent({ coverage }: Pick<View, "coverage">, agentId: string): readonly string[] {
  return [...coverage].filter(([, { open, full }]) => open.delete(agentId) || full.delete(agentId)).map(([appId]) => appId);
}
