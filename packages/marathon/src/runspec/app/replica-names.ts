/** The names that instances, such as the replicas of a Compose service, get from their definition. */
import { serviceDomain } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { hostnameOf, isRunSpecId, segmentsOf } from "../path-id.ts";
import { aliasesOf, usesImage } from "./app-networks.ts";
import type { App } from "./app.ts";
import { isHostNetworking } from "./normalise-networks.ts";
import { isResident } from "./resident.ts";
import { sharedNamespaces } from "./sidecar-settings.ts";

const maxLabelLength = 63;

/** Whether the app's instances are numbered replicas. A run of a service is not one of its replicas. */
export function hasReplicas(app: App): boolean {
  return app.container?.type === "DOCKER" && isComposeService(app) && !isRunSpecId(app.id);
}

/** False if the definition sets a host name, or shares that of the machine or of another container. */
export function takesHostName(app: App): boolean {
  const isDecided = app.container?.docker?.parameters?.some(({ key, value }) =>
    /^(h|hostname|uts)=.|^net(work)?=(host$|container:)/.test(`${key}=${value}`),
  );
  return !isDecided && !isHostNetworking(app.networks) && !sharedNamespaces(app).includes("network");
}

/** Returns the alias `PROJECT-SERVICE-1`, which a service has unless it sets `container_name`. */
export function firstReplicaAliasOf(app: App): string | undefined {
  const name = replicaNameOf(app.id, 1);
  return app.networks.flatMap(aliasesOf).find((alias) => alias.replace(/[._]/g, "-") === name);
}

/** Returns `PROJECT-SERVICE-N` as one DNS label. A long name loses its beginning, which all services of the project share. */
export function replicaNameOf(appId: string, number: number): string {
  return [...segmentsOf(appId).slice(-2), number].join("-").replaceAll(".", "-").slice(-maxLabelLength).replace(/^-+/, "");
}

/** On a network, an instance with a volume needs a name that outlives its address. A Compose service has its replicas for that. */
export function hasInstanceNumbers(app: App): boolean {
  if (app.instanceNumbers) return true;
  return app.networks[0]?.mode === "container" && isResident(app) && !app.onEveryAgent && !app.sidecar && !isComposeService(app);
}

/** Returns the host name of a command on a network, which is the instance's DNS name if that is short enough. */
export function commandHostNameOf(app: App, number: number | undefined): string | undefined {
  if (number === undefined || app.networks[0]?.mode !== "container" || usesImage(app)) return undefined;
  const name = `${number}.${hostnameOf(app.id)}.${serviceDomain}`;
  return name.length <= maxLabelLength ? name : undefined;
}
