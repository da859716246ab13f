/** Apps and pods are stored in one map, because they share an ID namespace. These helpers select only one of the two kinds. */
import type { App } from "./app/app.ts";
import type { Pod } from "./pod/pod.ts";
import type { Root } from "./root.ts";

export type PodAsApp = App & { readonly pod: Pod };

export function isPod(app: App): app is PodAsApp {
  return app.pod !== undefined;
}

export function appAt({ apps }: Pick<Root, "apps">, id: string): App | undefined {
  const found = apps.get(id);
  return found && isPod(found) ? undefined : found;
}

export function podAt({ apps }: Pick<Root, "apps">, id: string): PodAsApp | undefined {
  const found = apps.get(id);
  return found && isPod(found) ? found : undefined;
}

export function appsOf({ apps }: Pick<Root, "apps">): App[] {
  return [...apps.values()].filter((app) => !isPod(app));
}

export function podsOf({ apps }: Pick<Root, "apps">): PodAsApp[] {
  return [...apps.values()].filter(isPod);
}
