import { isRevocable, quantitiesOf, quantitiesToNumbers } from "@mesolite/resources";
import type { ApiContext } from "../../views/context.ts";
import type { Need } from "./free-capacity.ts";
import type { FactData } from "./sharing-query.ts";

/** Returns why the tasks would not fit even if the usable agents were empty, or undefined if they would. */
export function tooLargeFact(
  { state }: ApiContext,
  { amounts, tasks, maxPerAgent }: Need,
  usableIds: readonly string[],
): FactData | undefined {
  const usable = new Set(usableIds);
  const largest = new Map<string, number>();
  let [fitting, excluded] = [0, 0];
  for (const [id, agent] of state.agents) {
    const total = quantitiesOf(agent.total.filter((resource) => !isRevocable(resource)));
    const count = Math.min(maxPerAgent, ...[...amounts].map(([name, millis]) => Math.floor((total.get(name) ?? 0) / millis)));
    if (!usable.has(id)) {
      if (count > 0) excluded++;
      continue;
    }
    fitting += count;
    if (fitting >= tasks) return undefined;
    for (const name of amounts.keys()) largest.set(name, Math.max(largest.get(name) ?? 0, total.get(name) ?? 0));
  }
  return {
    kind: "tooLarge",
    needs: quantitiesToNumbers(amounts),
    tasks,
    largest: quantitiesToNumbers(new Map([...largest].filter(([name, millis]) => millis < (amounts.get(name) ?? 0)))),
    fitting,
    maxPerAgent: maxPerAgent < tasks ? maxPerAgent : undefined,
    excluded,
  };
}
