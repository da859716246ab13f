import { parseRunPrincipal } from "@mesolite/base";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import type { FrameworkRecord } from "./framework.ts";

/** The fields of a framework's record that come from its FrameworkInfo and subscription settings. */
export type FrameworkDescription = Pick<
  FrameworkRecord,
  "info" | "roles" | "suppressedRoles" | "offerConstraints" | "capabilities"
>;

export function capabilitiesOf(info: FrameworkInfo): ReadonlySet<string> {
  return new Set((info.capabilities ?? []).flatMap(({ type }) => type ?? []));
}

/** Returns the roles that a FrameworkInfo subscribes to. There is exactly one unless the framework is MULTI_ROLE. */
export function rolesOf(info: FrameworkInfo): readonly string[] {
  return capabilitiesOf(info).has("MULTI_ROLE") ? (info.roles ?? []) : [info.role ?? "*"];
}

export function describeFramework(
  id: string,
  info: FrameworkInfo,
  settings: {
    readonly suppressed_roles?: readonly string[] | undefined;
    readonly offer_constraints?: scheduler.OfferConstraints | undefined;
  },
): FrameworkDescription {
  return {
    info: { ...info, id: { value: id } },
    roles: rolesOf(info),
    suppressedRoles: new Set(settings.suppressed_roles),
    ...(settings.offer_constraints ? { offerConstraints: settings.offer_constraints } : {}),
    capabilities: capabilitiesOf(info),
  };
}

/**
 * The maximum failover timeout in seconds (292 years). Mesos stores durations as 64-bit nanoseconds and cannot represent a longer
 * one.
 */
export const maxFailoverTimeoutSeconds = 2 ** 63 / 1e9;

/** The framework of a task ends with that task. This timeout only removes one whose scheduler has exited without a teardown. */
const runFailoverTimeoutMs = 300_000;

/** Returns how long a disconnected framework keeps its tasks, in milliseconds. Defaults to 0. */
export function failoverTimeoutMs(info: FrameworkInfo): number {
  if (parseRunPrincipal(info.principal)) return runFailoverTimeoutMs;
  return (info.failover_timeout ?? 0) * 1_000;
}
