/** Compares a task with whole agents, regardless of what runs on them now. */
import type { Amounts } from "@mesolite/api";
import { toMillis } from "@mesolite/resources";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import type { KnownAgent, KnownAgents } from "../state/known-agents.ts";
import { constraintValue } from "./constraint-value.ts";
import { constraintMismatches, scalarNames, wantedAmount } from "./match-offer.ts";

/** Returns the scalar resources of one new instance, including its executor and its volumes on the root disk. */
export function instanceAmounts(app: App): Amounts {
  const volumesMiB = localVolumesOf(app).reduce(
    (sum, { persistent }) => sum + (persistent.type === "root" ? reservedMiB(persistent) : 0),
    0,
  );
  const amounts = scalarNames.map((name) => [name, wantedAmount(app, name) + (name === "disk" ? volumesMiB : 0)] as const);
  return Object.fromEntries(amounts.filter(([, amount]) => amount > 0));
}

/** Returns how many tasks fit on an empty agent, or Infinity if the agent's size is unknown. */
export function tasksThatFit({ total }: KnownAgent, amounts: Amounts): number {
  let count = Infinity;
  if (total)
    for (const name in amounts)
      count = Math.min(count, Math.floor(toMillis(total[name] ?? 0) / Math.max(1, toMillis(amounts[name] ?? 0))));
  return count;
}

/** Returns the limit that `UNIQUE` or `MAX_PER` sets for each value of the constraint's field, or Infinity for other operators. */
export function limitOf([, operator, value]: readonly string[]): number {
  if (operator === "UNIQUE") return 1;
  return operator === "MAX_PER" ? Number(value) : Infinity;
}

/** Returns the number of instances that the constraints allow on one agent. Each agent has only one value for any field. */
export function maxPerAgent({ constraints, onEveryAgent }: App): number {
  return Math.min(onEveryAgent ? 1 : Infinity, ...constraints.map(limitOf));
}

/**
 * Returns how many tasks of an app these agents could run if they were empty.
 * @param agents agents whose attributes satisfy the app's constraints
 */
export function capacityOn(agents: readonly KnownAgent[], app: App): number {
  const [amounts, perAgent] = [instanceAmounts(app), maxPerAgent(app)];
  const fitting = agents.map((agent) => Math.min(perAgent, tasksThatFit(agent, amounts)));
  const limited = app.constraints
    .filter((constraint) => limitOf(constraint) < Infinity)
    .map((constraint) => {
      const byValue = new Map<string | undefined, number>();
      for (const [i, { agent }] of agents.entries()) {
        const value = constraintValue(agent, constraint[0] ?? "");
        byValue.set(value, Math.min(limitOf(constraint), (byValue.get(value) ?? 0) + (fitting[i] ?? 0)));
      }
      return [...byValue.values()];
    });
  return Math.min(...[fitting, ...limited].map((counts) => counts.reduce((sum, count) => sum + count, 0)));
}

/** Like `capacityOn`, for the whole cluster. Returns undefined if the cluster has no agents yet or its size is unknown. */
export function clusterCapacity({ byId }: KnownAgents, app: App, homeRegion: string | undefined): number | undefined {
  const agents = [...byId.values()];
  if (agents.length === 0 || agents.some(({ total }) => !total)) return undefined;
  return capacityOn(
    agents.filter(({ agent }) => constraintMismatches(app, agent, [], homeRegion).length === 0),
    app,
  );
}
