import { appFields } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { MarathonConfig } from "../../config.ts";
import type { App, RawApp } from "./app.ts";
import { appToJson } from "./app-json.ts";
import { violation, type Refused } from "../failure.ts";
import { hasNamedVolumes, writesNamedVolume } from "./named-mounts.ts";
import { isSingleInstance, normaliseApp, type AppDefaults } from "./normalise-app.ts";
import { absoluteId, segmentsOf } from "../path-id.ts";
import type { GroupNode } from "../root.ts";
import { missingField, readDefinition } from "../read-json.ts";
import { isResident } from "./resident.ts";
import { validateRaw } from "./validate-raw.ts";

/** The `enforceRole` setting of each group, by ID. */
export type Groups = ReadonlyMap<string, Pick<GroupNode, "enforceRole">>;

/** Returns the role that the app's top-level group enforces, or undefined if there is none. */
export function enforcedRole(appId: string, groups: Groups, config: MarathonConfig): string | undefined {
  const [top, ...rest] = segmentsOf(appId);
  if (top === undefined || rest.length === 0) return undefined;
  const group = groups.get(`/${top}`);
  return (group ? group.enforceRole : config.newGroupEnforceRole === "top") ? top : undefined;
}

/** Returns the defaults that a definition gets from the configuration and from its group. */
export function defaultsFor(config: MarathonConfig, appId: string, groups: Groups): AppDefaults {
  const behaviour = config.acceptedResourceRolesDefaultBehavior;
  const role = enforcedRole(appId, groups, config) ?? config.mesosRole;
  return {
    role,
    defaultNetworkName: config.defaultNetworkName ?? (config.network === undefined ? undefined : "default"),
    mesosBridgeName: config.mesosBridgeName,
    acceptedResourceRoles: behaviour === "any" ? undefined : behaviour === "unreserved" ? ["*"] : [role],
  };
}

/** Parses the JSON of one app, checking types and conflicts between deprecated and current fields. */
export function readRawApp(value: unknown): Result<RawApp, Refused> {
  const raw = readDefinition(appFields, value);
  return raw.ok ? checkRawApp(raw.value) : raw;
}

export function checkRawApp(raw: RawApp): Result<RawApp, Refused> {
  const violations = validateRaw(raw);
  return violations.length ? err({ kind: "invalid", violations }) : ok(raw);
}

/** Creates an app from its parsed JSON. Its values are validated later with the whole root group, in `validateRoot`. */
export function newApp(raw: RawApp, base: string, config: MarathonConfig, version: string, groups: Groups): Result<App, Refused> {
  if (raw.id === undefined) return err({ kind: "json", violations: [violation("/id", ...missingField("id", raw))] });
  return ok(normaliseApp(raw, base, defaultsFor(config, absoluteId(raw.id, base), groups), version));
}

/**
 * Returns a copy of an existing app with the given fields replaced. If the update sets a deprecated field, the existing value of
 * its modern equivalent is replaced too. `version` becomes the version of the result.
 */
export function updatedApp(existing: App, raw: RawApp, config: MarathonConfig, version: string, groups: Groups): App {
  const merged: Record<string, unknown> = { ...appToJson(existing), ...withoutAbsent(raw), id: existing.id };
  const replaces = (given: unknown, key: keyof RawApp): void => {
    if (given !== undefined && raw[key] === undefined) delete merged[key];
  };
  replaces(raw.uris, "fetch");
  replaces(raw.fetch, "uris");
  replaces(raw.ports, "portDefinitions");
  replaces(raw.ipAddress ?? raw.container?.docker?.network, "networks");
  if (raw.acceptedResourceRoles === undefined && raw.role !== undefined) delete merged["acceptedResourceRoles"];
  // The single-instance label allows only one upgrade strategy, so adding the label resets the strategy to its default.
  const becomesSingleInstance = isSingleInstance(raw.labels ?? {}) && !isSingleInstance(existing.labels);
  if (raw.upgradeStrategy === undefined && becomesSingleInstance) delete merged["upgradeStrategy"];
  if (raw.onEveryAgent && !existing.onEveryAgent) {
    if (raw.instances === undefined) delete merged["instances"];
    if (raw.unreachableStrategy === undefined) delete merged["unreachableStrategy"];
  }
  return normaliseApp(
    { ...merged, ...defaultsForNewVolumes(existing, raw) } as RawApp,
    "/",
    defaultsFor(config, existing.id, groups),
    version,
  );
}

/** Resets the settings that do not suit an app's first volume, unless the update sets them. */
function defaultsForNewVolumes(existing: App, raw: RawApp): Partial<RawApp> {
  const becomesResident = isResident(raw) && !isResident(existing);
  const startsWriting = becomesResident || (writesNamedVolume(raw) && !writesNamedVolume(existing));
  const keepsStrategy = raw.upgradeStrategy !== undefined || isSingleInstance(raw.labels ?? {});
  return {
    ...(existing.role === "*" && (becomesResident || hasNamedVolumes(raw)) && { role: raw.role }),
    ...(becomesResident && { acceptedResourceRoles: raw.acceptedResourceRoles }),
    ...(startsWriting && { unreachableStrategy: raw.unreachableStrategy }),
    ...(startsWriting && !keepsStrategy && { upgradeStrategy: { ...existing.upgradeStrategy, maximumOverCapacity: 0 } }),
  };
}

/** Normalizes a stored app again, so that it can be compared with a request. */
export function inCurrentFormat(stored: App): App {
  if (stored.pod) return stored;
  const { role, acceptedResourceRoles, version, versionInfo } = stored;
  return { ...normaliseApp(appToJson(stored) as RawApp, "/", { role, acceptedResourceRoles }, version), versionInfo };
}

function withoutAbsent(raw: RawApp): Partial<RawApp> {
  return Object.fromEntries(Object.entries(raw).filter(([, value]) => value !== undefined));
}
