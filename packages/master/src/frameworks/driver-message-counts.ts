import type { FrameworkRecord } from "../state/framework.ts";
import type { DriverMessages } from "../state/peers.ts";
import type { Turn } from "../turn.ts";

/** Counts a message from a registered framework's driver. Frameworks without a principal have no such metric. */
export function countDriverMessage({ state }: Turn, pid: string, what: keyof DriverMessages): void {
  const frameworkId = state.frameworksByPid.get(pid);
  const principal = frameworkId === undefined ? undefined : state.frameworks.get(frameworkId)?.info.principal;
  if (principal === undefined) return;
  const counts = state.messagesByPrincipal.get(principal) ?? { received: 0, processed: 0 };
  counts[what]++;
  state.messagesByPrincipal.set(principal, counts);
}

/** Drops a principal's counts when its last framework is removed. */
export function forgetDriverMessages({ state }: Turn, { info: { principal } }: FrameworkRecord): void {
  if (principal === undefined || !state.messagesByPrincipal.has(principal)) return;
  for (const other of state.frameworks.values()) if (other.info.principal === principal) return;
  state.messagesByPrincipal.delete(principal);
}
