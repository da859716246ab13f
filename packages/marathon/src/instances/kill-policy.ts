import type { KillPolicy } from "@mesolite/wire";
import type { Instance } from "../model/instance.ts";
import { evacuationOf } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";

/** The grace period that executors give a task without a kill policy. */
const defaultGraceSeconds = 3;

/** Returns the policy that shortens an instance's grace period to the limit of its agent's evacuation, if there is one. */
export function killPolicyOf(state: MarathonState, instance: Instance): KillPolicy | undefined {
  const limitMs = evacuationOf(state.evacuations, instance)?.maxGracePeriodMs;
  if (limitMs === undefined) return undefined;
  const app = definitionOf(state, instance);
  const own = app?.pod?.containers.map(({ lifecycle }) => lifecycle?.killGracePeriodSeconds) ?? [app?.taskKillGracePeriodSeconds];
  const isLonger = own.some((seconds = defaultGraceSeconds) => seconds * 1000 > limitMs);
  return isLonger ? { grace_period: { nanoseconds: Math.round(limitMs * 1e6) } } : undefined;
}
