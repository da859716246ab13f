/**
 * Instances on Docker's bridge cannot reach an isolated service. A project therefore moves to the cluster network in two steps: the
 * first keeps host ports and leaves internal networks open, and its deployment stores what the second has to close.
 */
import { isSameJson, networkLabels } from "@mesolite/base";
import type { DeferredIsolation, Deployment } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootChange, RootDraft } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Turns the definitions of these apps into those of the first step. */
export function* deferIsolation(
  { config }: MarathonState,
  draft: RootDraft,
  appIds: readonly string[],
): Sliced<readonly DeferredIsolation[]> {
  const deferred: DeferredIsolation[] = [];
  const changes = appIds.length > 0 ? draft.apps.changes() : {};
  for (const appId of new Set(appIds)) {
    yield 0.1;
    const app = changes[appId]?.after;
    if (!app?.container || app.pod || app.networks[0]?.mode !== "container") continue;
    const { container } = app;
    const closed = container.portMappings?.filter(({ hostPort }) => config.network?.isolation && hostPort === undefined) ?? [];
    const isInternal = app.networks.every(({ labels }) => labels?.[networkLabels.internal] === "true");
    if (closed.length === 0 && !isInternal) continue;
    const networks = app.networks.map((network) => {
      const { [networkLabels.internal]: _, ...labels } = network.labels ?? {};
      return isInternal ? { ...network, labels } : network;
    });
    const portMappings = container.portMappings?.map((one) => (closed.includes(one) ? { ...one, hostPort: 0 } : one));
    draft.apps.set(appId, { ...app, networks, container: { ...container, portMappings } });
    deferred.push({ appId, ports: closed.map(({ containerPort }) => containerPort), isInternal });
  }
  return deferred;
}

/** Returns the definition of the second step. */
export function isolated(app: App, { ports, isInternal }: DeferredIsolation): App {
  const { container } = app;
  const networks = app.networks.map((one) =>
    isInternal ? { ...one, labels: { ...one.labels, [networkLabels.internal]: "true" } } : one,
  );
  const portMappings = container?.portMappings?.map((one) =>
    one.hostPort === 0 && ports.includes(one.containerPort) ? { ...one, hostPort: undefined } : one,
  );
  return { ...app, networks, container: container && { ...container, portMappings } };
}

/** A forced change, such as scaling, takes over the second step, except for the apps whose networks or ports it defines itself. */
export function inheritedIsolation(cancelled: readonly Deployment[], { apps }: RootChange): readonly DeferredIsolation[] {
  const settingsOf = (app: App | null | undefined): unknown => [app?.networks ?? [], app?.container?.portMappings ?? []];
  return cancelled
    .flatMap(({ plan }) => plan.isolates ?? [])
    .filter(({ appId }) => isSameJson(settingsOf(apps[appId]?.before), settingsOf(apps[appId]?.after)));
}
