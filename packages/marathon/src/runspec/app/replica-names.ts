/** The names that the replicas of a Compose service get from its definition. */
import { isComposeService } from "@mesolite/base";
import { isRunSpecId, segmentsOf } from "../path-id.ts";
import { aliasesOf } from "./app-networks.ts";
import type { App } from "./app.ts";
import { isHostNetworking } from "./normalise-networks.ts";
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
