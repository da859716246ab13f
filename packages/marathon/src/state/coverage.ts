/**
 * Tracks the agents on which an `onEveryAgent` app has no instance yet. Such an app runs one instance on each matching agent,
 * including agents that join later, and Marathon discovers agents only through offers. This state is not stored, because a new
 * leader receives offers from all agents.
 */
import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { type CompletionView, withoutEnded } from "./completions.ts";
import type { InstanceIndex } from "./instance-index.ts";

export interface Coverage {
  /** The configuration version that the agents were matched against. */
  readonly configVersion: string;
  /** The end of agent discovery. Until then offers are still expected, so the number of matching agents is unknown. */
  discoveryEndMs: number;
  /** Agents that get an instance with their next offer. */
  readonly open: Map<string, Vacancy>;
  /** Agents that match but do not have enough free resources. */
  readonly full: Map<string, FullAgent>;
  /** Whether launches are blocked for a reason unrelated to offers. */
  isHeld: boolean;
}

interface Vacancy {
  readonly host: string;
  /** When Marathon started to wait for an offer from this agent, with nothing else preventing a launch. */
  sinceMs: number;
  isReviveRequested: boolean;
  /** The agent has sent no offer within the timeout, so deployments no longer wait for it. */
  isSilent: boolean;
}

export interface FullAgent {
  readonly host: string;
  readonly sinceMs: number;
  readonly mismatches: readonly Mismatch[];
}

/** An agent that sends no offer for this long is assumed to be full or gone. */
export const offerTimeoutMs = 30_000;

/** The part of the state that these functions read. */
interface View {
  readonly root: { readonly apps: ReadonlyMap<string, App> };
  readonly coverage: ReadonlyMap<string, Coverage>;
  readonly instances: InstanceIndex;
}

/**
 * Returns the instance count that clients see. With `onEveryAgent`, this is the number of agents that are known to match.
 * A sidecar has the count of its owner.
 */
export function instancesOf(state: View, app: App): number {
  const owner = app.sidecar && app.instances > 0 && state.root.apps.has(app.id) ? state.root.apps.get(app.sidecar.of) : undefined;
  if (owner && !owner.sidecar && app.lifecycle !== "once") return instancesOf(state, owner);
  const coverage = app.onEveryAgent && state.coverage.get(app.id);
  return coverage
    ? present(state, app) + coverage.open.size + coverage.full.size
    : app.onEveryAgent
      ? present(state, app)
      : app.instances;
}

/** Returns the definition with the instance count that clients see. */
export function shownApp(state: View, app: App): App {
  return app.onEveryAgent || app.sidecar ? { ...app, instances: instancesOf(state, app) } : app;
}

/**
 * Returns the definition that a deployment works with. For an `onEveryAgent` app, `instances` is set to the number of instances
 * that can run now. Agents that are full or send no offers are not counted, so that they do not block the deployment.
 */
export function sized(state: View & CompletionView, app: App): App {
  if (!app.onEveryAgent) return withoutEnded(state, app);
  const vacancies = [...(state.coverage.get(app.id)?.open.values() ?? [])];
  return { ...app, instances: present(state, app) + vacancies.filter(({ isSilent }) => !isSilent).length };
}

/** Counts the instances that occupy an agent. This includes instances that are being stopped for a replacement. */
function present({ instances }: View, { id }: App): number {
  const { counted, leaving } = instances.tallyOf(id);
  return counted + leaving;
}

interface DiscoveryView extends Pick<View, "coverage"> {
  readonly offers: ReadonlyMap<string, unknown>;
  readonly isSubscribed: boolean;
}

/** Whether agent discovery is still in progress. The matching agents are unknown until their offers have been processed. */
export function isDiscoveringAgents({ coverage, offers, isSubscribed }: DiscoveryView, app: App, nowMs: number): boolean {
  if (!app.onEveryAgent) return false;
  const known = coverage.get(app.id);
  return !known || !isSubscribed || nowMs < known.discoveryEndMs || offers.size > 0;
}

/** Forgets an agent that is lost or being drained, until its next offer. Returns the IDs of the affected apps. */
export function forgetAgent({ coverage }: Pick<View, "coverage">, agentId: string): readonly string[] {
  return [...coverage].filter(([, { open, full }]) => open.delete(agentId) || full.delete(agentId)).map(([appId]) => appId);
}
