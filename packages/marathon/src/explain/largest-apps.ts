import type { Amounts } from "@mesolite/api";
import { fromMillis, toMillis } from "@mesolite/resources";
import { scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface AppUsage {
  readonly id: string;
  readonly amounts: Amounts;
}

/** By resource name, the apps, pods and jobs that use the most of that resource, largest first. */
export type LargestApps = Readonly<Record<string, readonly AppUsage[]>>;

const maxApps = 3;

/** The master knows only that Marathon holds resources. This function finds out for which apps, other than the waiting one. */
export function largestApps(state: MarathonState, waiting: App, mayView: (appId: string) => boolean): LargestApps {
  const names = scalarNames.filter((name) => wantedAmount(waiting, name) > 0);
  const largest = names.map((): { id: string; millis: number }[] => []);
  const add = (id: string, spec: App): void => {
    const { counted, scheduled } = state.instances.tallyOf(spec.id);
    for (const [i, name] of names.entries()) {
      const [top, millis] = [largest[i]!, (counted - scheduled) * toMillis(wantedAmount(spec, name))];
      if (millis <= (top[maxApps - 1]?.millis ?? 0) || spec.id === waiting.id || !mayView(spec.id)) continue;
      top.push({ id, millis });
      top.sort((a, b) => b.millis - a.millis).splice(maxApps);
    }
  };
  for (const app of state.root.apps.values()) add(app.id, app);
  for (const { run, spec } of state.jobs.runs.all()) add(run.job.id, spec);
  return Object.fromEntries(
    names.map((name, i) => [name, largest[i]!.map(({ id, millis }) => ({ id, amounts: { [name]: fromMillis(millis) } }))]),
  );
}
