import { teamsOf } from "@mesolite/membership";
import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { teamRoutes } from "../http/team-routes.ts";
import { keepTeamsInSync } from "./role-shares.ts";

export function openTeams({ master, replica, loops, isReady }: FeatureParts): Feature<keyof typeof teamRoutes> {
  if (master) {
    const isPending = (): boolean => teamsOf(replica.state).some(({ pending }) => pending !== undefined);
    const wake = loops.startOnDemand("apply the quota and weight of the teams", 3_000, isPending, async (signal) => {
      if (isReady() && master.store.hasQuorum) await keepTeamsInSync(master, signal);
    });
    let wasPending = isPending();
    replica.onChange(() => {
      if (isPending() && !wasPending) wake();
      wasPending = isPending();
    });
  }
  return { routes: (context) => bindRoutes(teamRoutes, context) };
}
