import { err, ok, type Result } from "@mesolite/base";
import type { Offer } from "@mesolite/wire";
import { placeOfOffer } from "../matching/constraint-value.ts";
import { constraintMismatches } from "../matching/match-offer.ts";
import type { ApiResponse } from "../messages.ts";
import { forbiddenSecret } from "../permissions/forbidden-secrets.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import { registrySecretOf } from "../permissions/registry-logins.ts";
import { invalid } from "../refusal.ts";
import { newApp, readRawApp } from "../runspec/app/read-app.ts";
import { violation } from "../runspec/failure.ts";
import { secretName } from "../runspec/secret-uses.ts";
import { validateConstraints } from "../runspec/validate-constraints.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { refusalResponse } from "./responses.ts";

/** Which image the server inspects, and which agents it may ask. */
export interface ImageLookup {
  readonly image: string;
  readonly forcesPull: boolean;
  /** The name of the secret that has the credentials for the registry. */
  readonly pullSecret: string | undefined;
  readonly role: string;
  /** The IDs of the agents that have instances of the app. */
  readonly inUse: ReadonlySet<string>;
  readonly isSuitable: (offer: Offer) => boolean;
}

/** A caller may inspect an image on the agents where it could run that image. @param definition an app */
export function imageLookup(state: MarathonState, caller: Caller, definition: unknown): Result<ImageLookup, ApiResponse> {
  const { root, config } = state;
  const raw = readRawApp(definition);
  const read = raw.ok ? newApp(raw.value, "/", config, root.version, root.groups) : raw;
  if (!read.ok) return err(refusalResponse(read.error));
  const app = read.value;
  const refusal =
    forbidden(state, caller, root.apps.has(app.id) ? "update_apps" : "create_apps", app.id) ??
    forbiddenSecret(state, caller, undefined, app);
  if (refusal) return err(refusalResponse(refusal));
  const docker = app.container?.docker;
  if (!docker) return err(refusalResponse(invalid([violation("/container/docker", "must name an image")])));
  const violations = validateConstraints(app.constraints);
  if (violations.length > 0) return err(refusalResponse(invalid(violations)));
  return ok({
    image: docker.image,
    forcesPull: docker.forcePullImage,
    pullSecret: docker.pullConfig
      ? secretName(app.secrets, docker.pullConfig.secret)
      : registrySecretOf(state, app.id, docker.image),
    role: app.role,
    inUse: new Set(state.instances.ofApp(app.id).flatMap(({ agent }) => agent?.agentId ?? [])),
    isSuitable: (offer) => constraintMismatches(app, placeOfOffer(offer), [], undefined).length === 0,
  });
}
