/** A rollback does not undo the move of a Compose project to the cluster network, which would end its isolation. */
import { networkLabels } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import type { KeptRelease } from "../state/release-state.ts";

/** Returns the services on the cluster network, if the project has moved there since the release `target`. */
export function movedSince(target: KeptRelease, later: readonly KeptRelease[]): readonly App[] {
  const onNetwork = (release: KeptRelease | undefined): readonly App[] =>
    release?.content.apps.filter(({ compose, networks }) => compose && networks[0]?.name?.startsWith("/")) ?? [];
  return onNetwork(target).length > 0 ? [] : onNetwork(later.findLast(({ outcome }) => outcome === "succeeded"));
}

/** @param moved the result of `movedSince` */
export function withClusterNetwork(app: App, moved: readonly App[], groupId: string): App {
  const { container } = app;
  if (moved.length === 0 || !container || app.sidecar || app.networks[0]?.mode !== "container/bridge") return app;
  const successor = moved.find(({ id }) => id === app.id);
  // The first step of a move still has the host ports, through which any app can connect.
  const keepsHostPorts = successor?.container?.portMappings?.some(({ hostPort }) => hostPort === 0);
  const portMappings = container.portMappings?.map((one) =>
    one.hostPort === 0 && !keepsHostPorts ? { ...one, hostPort: undefined } : one,
  );
  return { ...app, networks: successor?.networks ?? ownNetworks(moved, groupId), container: { ...container, portMappings } };
}

/** A service that was removed before the move could reach all others, so it joins each network of the project. */
function ownNetworks(moved: readonly App[], groupId: string): App["networks"] {
  const all = [...new Map(moved.flatMap(({ networks }) => networks.map((one) => [one.name, one] as const))).values()];
  const own = all.filter(({ name = "" }) => parentId(name) === groupId);
  return (own.length > 0 ? own : all).map((network) => {
    const { [networkLabels.aliases]: _, ...labels } = network.labels ?? {};
    return { ...network, labels };
  });
}
