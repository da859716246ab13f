import { appFields } from "@mesolite/api";
import type { App, Artifact, RawApp } from "./app.ts";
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
import { isResident, normaliseResidency, residentRole } from "./resident.ts";
import { hasExternalVolume } from "./external-volumes.ts";

export interface AppDefaults extends NetworkDefaults {
  readonly role: string;
  readonly acceptedResourceRoles?: readonly string[];
}

/**
 * What Marathon takes for an archive among `uris`, whatever `?query` follows the name; `fetch` has a field of its own. Those that end in `.tar`
 * or `.gz` arrive as they are, although the fetcher could unpack them.
 */
const archive = /^[^?#]*\.(tgz|tar\.gz|tbz2|tar\.bz2|txz|tar\.xz|zip)(?:$|[?#])/;

/**
 * The one form of an app: ids absolute (against `base`), old spellings replaced, defaults filled in. Total: what makes no sense
 * is left for the validator. `version` names the definition; service ports may still be 0.
 */
export function normaliseApp(raw: RawApp, base: string, defaults: AppDefaults, version: string): App {
  const networks = normaliseNetworks(raw, defaults);
  const portDefinitions = normalisePortDefinitions(raw, networks);
  const container = normaliseContainer(raw, networks);
  const hasPorts =
    (raw.portDefinitions?.length ?? 0) > 0 || (portDefinitions?.length ?? 0) > 0 || (container?.portMappings?.length ?? 0) > 0;
  const id = absoluteId(raw.id ?? "/", base);
  return definitionOf(appFields, raw, {
    id,
    executorResources: executorResources(raw),
    constraints: uniqueBy((raw.constraints ?? []).map(withoutEmptyValue), (constraint) => constraint.join("\u0000")),
    fetch: raw.fetch?.length
      ? raw.fetch.map(toArtifact)
      : (raw.uris ?? []).map((uri) => toArtifact({ uri, extract: archive.test(uri) })),
    portDefinitions,
    requirePorts: isHostNetworking(networks) && (raw.requirePorts ?? false),
    container,
    healthChecks: normaliseHealthChecks(raw, hasPorts),
    check: raw.check && normaliseCheck(raw.check),
    readinessChecks: (raw.readinessChecks ?? []).map(normaliseReadinessCheck),
    dependencies: [...new Set((raw.dependencies ?? []).map((dependency) => absoluteId(dependency, base)))],
    upgradeStrategy: { ...defaultUpgradeStrategy(raw.labels ?? {}, container), ...raw.upgradeStrategy },
    acceptedResourceRoles: acceptedResourceRoles(raw, defaults),
    networks,
    unreachableStrategy: unreachableStrategy(raw),
    residency: normaliseResidency(raw),
    role: raw.role ?? (isResident(raw) && defaults.role === "*" ? residentRole(id) : defaults.role),
    version,
    versionInfo: { lastScalingAt: version, lastConfigChangeAt: version },
  });
}

/** Old pages wrote an empty value behind operators that take none. */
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

/** Marathon has no default for an app that may run only once, and refuses it; 0 and 0 are all that it takes there. */
function defaultUpgradeStrategy(labels: App["labels"], container: App["container"]): App["upgradeStrategy"] {
  if (isSingleInstance(labels)) return { minimumHealthCapacity: 0, maximumOverCapacity: 0 };
  if (container && (hasExternalVolume(container) || isResident({ container })))
    return { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 };
  return { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
}

/** Reservations are made of what nobody has reserved yet. */
function acceptedResourceRoles(raw: RawApp, defaults: AppDefaults): App["acceptedResourceRoles"] {
  if (raw.acceptedResourceRoles) return [...new Set(raw.acceptedResourceRoles)];
  return defaults.acceptedResourceRoles && isResident(raw) ? ["*"] : defaults.acceptedResourceRoles;
}

/** An instance that belongs on its agent goes on there if that comes back within this time. */
const awaitedSeconds = 3600;

/** An instance with data is not replaced while its agent is out of reach. */
function unreachableStrategy(raw: RawApp): App["unreachableStrategy"] {
  if (raw.unreachableStrategy === "disabled" || (raw.unreachableStrategy === undefined && isResident(raw))) return "disabled";
  if (raw.unreachableStrategy === undefined && raw.onEveryAgent)
    return { inactiveAfterSeconds: 0, expungeAfterSeconds: awaitedSeconds };
  return {
    inactiveAfterSeconds: raw.unreachableStrategy?.inactiveAfterSeconds ?? 0,
    expungeAfterSeconds: raw.unreachableStrategy?.expungeAfterSeconds ?? 0,
  };
}

function uniqueBy<T>(items: readonly T[], key: (item: T) => string): T[] {
  return [...new Map(items.map((item) => [key(item), item])).values()];
}
