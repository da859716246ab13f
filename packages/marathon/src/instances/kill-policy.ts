import type { KillPolicy } from "@mesolite/wire";
import type { Instance } from "../model/instance.ts";
import { evacuationOf } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";

/** The grace period that executors give a task without a kill policy. */
const defaultGraceSeconds = 3;

/**
 * Returns the policy for an instance whose agent is being drained. A Mesolite agent uses only `drain`. An Apache Mesos agent uses
 * only `grace_period`, which replaces the task's own grace period and is therefore set only if it is shorter.
 */
export function killPolicyOf(state: MarathonState, instance: Instance): KillPolicy | undefined {
  const evacuation = evacuationOf(state.evacuations, instance);
  const limitMs = evacuation?.maxGracePeriodMs;
  if (limitMs === undefined) return evacuation?.whileDeactivated ? { drain: {} } : undefined;
  const app = definitionOf(state, instance);
  const own = app?.pod?.containers.map(({ lifecycle }) => lifecycle?.killGracePeriodSeconds) ?? [app?.taskKillGracePeriodSeconds];
  const isLonger = own.some((seconds = defaultGraceSeconds) => seconds * 1000 > limitMs);
  const limit = { nanoseconds: Math.round(limitMs * 1e6) };
  return { grace_period: isLonger ? limit : undefined, drain: { max_grace_period: limit } };
}
