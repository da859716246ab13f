import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { collectTokenUses } from "./collect-token-uses.ts";
import { sessionRoutes } from "./session-routes.ts";
import { tokenRoutes } from "./token-routes.ts";

const routes = { ...sessionRoutes, ...tokenRoutes };

export function openLogins({ master, loops }: FeatureParts): Feature<keyof typeof routes> {
  if (master) loops.start("record the use of tokens", 20_000, () => collectTokenUses(master));
  return { routes: (context) => bindRoutes(routes, context) };
}
