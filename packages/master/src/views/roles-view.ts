import { arrayParts, quote, quoteAll, type Viewer } from "@mesolite/http-api";
import { addQuantities, fromMillis, type Quantities } from "@mesolite/resources";
import { jsonDouble, type quota } from "@mesolite/wire";
import type { ApiContext } from "./context.ts";
import { paused } from "./paused.ts";
import { type RoleUsage, roleUsages } from "./roles.ts";

/** GET /roles. The `quota` field is omitted for a role whose quota the caller may not view. */
export function rolesParts({ state, viewer }: ApiContext): Generator<string, void, undefined> {
  const usages = roleUsages(state, viewer);
  const quotas = new Map(state.quotas);
  return (function* () {
    const roles = yield* paused(usages, "");
    yield '{"roles":';
    yield* arrayParts(roles, (usage) => roleJson(usage, quotas.get(usage.name), viewer));
    yield "}";
  })();
}

/**
 * The permissions on a role that the web UI needs to know about. If the caller lacks any of them, they are listed in the
 * response's `lacks` field, which is specific to Mesolite.
 */
const updatePermissions = ["update_weights", "update_quotas"] as const;

function roleJson(usage: RoleUsage, config: quota.QuotaConfig | undefined, viewer: Viewer): string {
  const { name, allocated, offered } = usage;
  let json = `{"name":${quote(name)},"weight":${jsonDouble(usage.weight)}`;
  if (viewer.may("get_quotas", name)) {
    json += `,"quota":{"role":${quote(name)},"guarantee":${amountsJson(config?.guarantees)},"limit":${amountsJson(config?.limits)}`;
    json += `,"consumed":${quantitiesJson(usage.consumed)}}`;
  }
  json += `,"resources":${quantitiesJson(addQuantities(allocated, offered))}`;
  json += `,"allocated":${quantitiesJson(allocated)},"offered":${quantitiesJson(offered)},"reserved":${quantitiesJson(usage.reserved)}`;
  if (usage.storedMiB !== undefined) json += `,"stored_mib":${usage.storedMiB}`;
  const lacks = updatePermissions.filter((right) => !viewer.may(right, name));
  if (lacks.length > 0) json += `,"lacks":${quoteAll(lacks)}`;
  return `${json},"frameworks":${quoteAll(usage.frameworkIds)}}`;
}

function amountsJson(amounts: quota.QuotaConfig["limits"]): string {
  return membersJson(Object.entries(amounts ?? {}).map(([name, scalar]) => [name, scalar.value]));
}

function quantitiesJson(quantities: Quantities): string {
  return membersJson([...quantities].map(([name, millis]) => [name, fromMillis(millis)]));
}

/** Sorted by name. */
function membersJson(entries: [string, number][]): string {
  const sorted = entries.sort(([left], [right]) => (left < right ? -1 : 1));
  return `{${sorted.map(([name, value]) => `${quote(name)}:${jsonDouble(value)}`).join(",")}}`;
}
