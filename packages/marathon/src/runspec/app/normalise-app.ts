import { appFields } from "@mesolite/api";
import type { App, Artifact, RawApp } from "./app.ts";
import { withFieldsOfLabels, withLabelsOfFields } from "./compose-settings.ts";
import { hasNamedVolumes, namedVolumeRole, writesNamedVolume } from "./named-mounts.ts";
import { normaliseCheck, normaliseHealthChecks, normaliseReadinessCheck } from "./normalise-checks.ts";
import {
  isHostNetworking,
  normaliseContainer,
  normaliseNetworks,
  normalisePortDefinitions,
  type NetworkDefaults,
} from "./normalise-networks.ts";
import { definitionOf } from "../fields.ts";
import { absoluteId } from "../path-id.ts";
import { normaliseExpose } from "../service/exposures.ts";
import { isResident, normaliseResidency, residentRole } from "./resident.ts";
import { hasExternalVolume } from "./external-volumes.ts";
import { withImpliedFields } from "./sidecar-settings.ts";
import { directConstraintsOf } from "../service/direct-ports.ts";

export interface AppDefaults extends NetworkDefaults {
  readonly role: string;
  readonly acceptedResourceRoles?: readonly string[];
}

/**
 * Matches the entries of `uris` that Marathon extracts as archives, ignoring any `?query`. (`fetch` has an explicit `extract`
 * field instead.) Files ending in plain `.tar` or `.gz` are not extracted, although the fetcher could unpack them.
 */
const archive = /^[^?#]*\.(tgz|tar\.gz|tbz2|tar\.bz2|txz|tar\.xz|zip)(?:$|[?#])/;

/**
 * Converts an app to its canonical form: IDs are resolved against `base`, deprecated fields are converted, and defaults are
 * filled in. It never fails, and leaves invalid values to the validator. `version` becomes the app's version. Service ports may
 * still be 0.
 */
export function normaliseApp(given: RawApp, base: string, defaults: AppDefaults, version: string): App {
  const raw = withImpliedFields(withFieldsOfLabels(given), base);
  const networks = normaliseNetworks(raw, defaults);
  const portDefinitions = normalisePortDefinitions(raw, networks);
  const container = normaliseContainer(raw, networks);
  const hasPorts =
    (raw.portDefinitions?.length ?? 0) > 0 || (portDefinitions?.length ?? 0) > 0 || (container?.portMappings?.length ?? 0) > 0;
  const id = absoluteId(raw.id ?? "/", base);
  const app = definitionOf(appFields, raw, {
    id,
    lifecycle: raw.lifecycle === "service" ? undefined : raw.lifecycle,
    compose: raw.compose && { ...raw.compose, isImageUnknown: undefined },
    executorResources: executorResources(raw),
    constraints: uniqueBy([...(raw.constraints ?? []), ...directConstraintsOf(raw)].map(withoutEmptyValue), (constraint) =>
      constraint.join("\u0000"),
    ),
    fetch: raw.fetch?.length
      ? raw.fetch.map(toArtifact)
      : (raw.uris ?? []).map((uri) => toArtifact({ uri, extract: archive.test(uri) })),
    portDefinitions,
    requirePorts: isHostNetworking(networks) && (raw.requirePorts ?? false),
    expose: normaliseExpose(raw.expose),
    container,
    healthChecks: normaliseHealthChecks(raw, hasPorts),
    check: raw.check && normaliseCheck(raw.check),
    readinessChecks: (raw.readinessChecks ?? []).map(normaliseReadinessCheck),
    dependencies: [...new Set((raw.dependencies ?? []).map((dependency) => absoluteId(dependency, base)))],
    dependencyOptions:
      raw.dependencyOptions &&
      Object.fromEntries(Object.entries(raw.dependencyOptions).map(([other, options]) => [absoluteId(other, base), options])),
    upgradeStrategy: { ...defaultUpgradeStrategy(raw.labels ?? {}, container), ...raw.upgradeStrategy },
    acceptedResourceRoles: acceptedResourceRoles(raw, defaults),
    networks,
    unreachableStrategy: unreachableStrategy(raw),
    residency: normaliseResidency(raw),
    role: raw.role ?? defaultRoleOf(raw, id, defaults.role),
    version,
    versionInfo: { lastScalingAt: version, lastConfigChangeAt: version },
  });
  return withLabelsOfFields(app);
}

/** Volumes cannot be reserved for the role "*", so an app with volumes gets another default. */
export function defaultRoleOf(app: Pick<RawApp, "container">, id: string, configured: string): string {
  if (configured !== "*") return configured;
  if (hasNamedVolumes(app)) return namedVolumeRole(id);
  return isResident(app) ? residentRole(id) : configured;
}

/** Old web UIs sent an empty value for operators that take none. */
function withoutEmptyValue(constraint: readonly string[]): readonly string[] {
  const [field = "", operator = "", value] = constraint;
  return value === "" && ["UNIQUE", "CLUSTER", "GROUP_BY"].includes(operator) ? [field, operator] : constraint;
}

function executorResources({ executorResources: given }: RawApp): App["executorResources"] {
  return given && { cpus: given.cpus ?? 0.1, mem: given.mem ?? 32, disk: given.disk ?? 10 };
}

function toArtifact(raw: NonNullable<RawApp["fetch"]>[number]): Artifact {
  return {
    uri: raw.uri,
    extract: raw.extract ?? true,
    executable: raw.executable ?? false,
    cache: raw.cache ?? false,
    destPath: raw.destPath,
  };
}

export function isSingleInstance(labels: Readonly<Record<string, string>>): boolean {
  return labels["MARATHON_SINGLE_INSTANCE_APP"] === "true";
}

/**
 * Returns the default upgrade strategy. For a single-instance app, `minimumHealthCapacity` and `maximumOverCapacity` both default
 * to 0, which is the only valid setting for such an app. Apache Marathon has no such default, and rejects a single-instance app
 * that omits the strategy.
 */
function defaultUpgradeStrategy(labels: App["labels"], container: App["container"]): App["upgradeStrategy"] {
  if (isSingleInstance(labels)) return { minimumHealthCapacity: 0, maximumOverCapacity: 0 };
  if (container && (hasExternalVolume(container) || isResident({ container }) || writesNamedVolume({ container })))
    return { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 };
  return { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
}

/** For a resident app, a configured default is replaced by `*`, because the app reserves from unreserved resources. */
function acceptedResourceRoles(raw: RawApp, defaults: AppDefaults): App["acceptedResourceRoles"] {
  if (raw.acceptedResourceRoles) return [...new Set(raw.acceptedResourceRoles)];
  return defaults.acceptedResourceRoles && isResident(raw) ? ["*"] : defaults.acceptedResourceRoles;
}

/**
 * The default `expungeAfterSeconds` for `onEveryAgent` apps. If an agent becomes unreachable and comes back within this time, its
 * instance is kept.
 */
const everyAgentExpungeSeconds = 3600;

/** By default, an instance that writes to volumes is not replaced while its agent is unreachable. */
function unreachableStrategy(raw: RawApp): App["unreachableStrategy"] {
  if (raw.lifecycle === "once") return "disabled"; // An unreachable migration may still be running.
  if (
    raw.unreachableStrategy === "disabled" ||
    (raw.unreachableStrategy === undefined && (isResident(raw) || writesNamedVolume(raw)))
  )
    return "disabled";
  if (raw.unreachableStrategy === undefined && raw.onEveryAgent)
    return { inactiveAfterSeconds: 0, expungeAfterSeconds: everyAgentExpungeSeconds };
  return {
    inactiveAfterSeconds: raw.unreachableStrategy?.inactiveAfterSeconds ?? 0,
    expungeAfterSeconds: raw.unreachableStrategy?.expungeAfterSeconds ?? 0,
  };
}

function uniqueBy<T>(items: readonly T[], key: (item: T) => string): T[] {
  return [...new Map(items.map((item) => [key(item), item])).values()];
}
