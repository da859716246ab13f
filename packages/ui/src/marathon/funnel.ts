import type { RejectStep } from "@mesolite/api";
import type { Definition } from "./app.ts";

/** A placement rule, and the number of agents that remain after it is applied. */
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

/**
 * Lists the placement rules with the number of agents left after each. The list starts with all agents that made offers, and ends
 * at the rule that left no agents. A rule that the app does not use is omitted unless it excluded an agent.
 */
export function funnelRows(app: Definition, steps: readonly RejectStep[]): FunnelRow[] {
  const offered = steps[0]?.processed ?? 0;
  if (offered === 0) return [];
  const relevant = steps.filter(({ reason, declined }) => declined > 0 || resources[reason]?.(app));
  const rows = relevant.map(({ reason, declined, processed }) => ({ rule: reason, left: processed - declined }));
  const end = rows.findIndex(({ left }) => left === 0);
  return [{ rule: "offered", left: offered }, ...(end < 0 ? rows : rows.slice(0, end + 1))];
}
