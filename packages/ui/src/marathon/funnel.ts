import type { RejectStep } from "@mesolite/api";
import type { Definition } from "./app.ts";

/** A rule that agents have to pass, and how many were left after it. */
export interface FunnelRow {
  readonly rule: "offered" | RejectStep["reason"];
  readonly left: number;
}

const resources: Readonly<Record<string, (app: Definition) => boolean>> = {
  InsufficientCpus: () => true,
  InsufficientMemory: () => true,
  InsufficientDisk: ({ disk = 0 }) => disk > 0,
  InsufficientGpus: ({ gpus = 0 }) => gpus > 0,
  InsufficientPorts: ({ portDefinitions = [], container }) => portDefinitions.length + (container?.portMappings?.length ?? 0) > 0,
  UnfulfilledRole: () => true,
  UnfulfilledConstraint: ({ constraints = [] }) => constraints.length > 0,
};

/** From all agents that offered down to the rule that left none. What the app doesn't ask for is no rule, unless it stopped somebody. */
export function funnelRows(app: Definition, steps: readonly RejectStep[]): FunnelRow[] {
  const offered = steps[0]?.processed ?? 0;
  if (offered === 0) return [];
  const asked = steps.filter(({ reason, declined }) => declined > 0 || resources[reason]?.(app));
  const rows = asked.map(({ reason, declined, processed }) => ({ rule: reason, left: processed - declined }));
  const end = rows.findIndex(({ left }) => left === 0);
  return [{ rule: "offered", left: offered }, ...(end < 0 ? rows : rows.slice(0, end + 1))];
}
