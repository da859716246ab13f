import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { collectTokenUses } from "./collect-token-uses.ts";
import { sessionRoutes } from "./session-routes.ts";
import { SsoChecker } from "./sso-checker.ts";
import { tokenRoutes } from "./token-routes.ts";

const routes = { ...sessionRoutes, ...tokenRoutes };
const intervalMs = 20_000;

export function openLogins({ master, loops, replica }: FeatureParts): Feature<keyof typeof routes> {
  const checker = master && new SsoChecker(master);
  if (master) loops.start("record the use of tokens", intervalMs, () => collectTokenUses(master));
  // A step is not abandoned at a shutdown, because the provider may have replaced refresh tokens that are not stored yet.
  if (checker) {
    const pauseMs = (): number => Math.min(intervalMs, checker.intervalMs);
    replica.onChange(loops.start("confirm the users of single sign-on", pauseMs, (signal) => checker.checkIfDue(signal)));
  }
  return { routes: (context) => bindRoutes(routes, context), warnings: () => checker?.warnings() ?? [] };
}
