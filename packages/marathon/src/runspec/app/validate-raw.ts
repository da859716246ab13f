import type { RawApp } from "./app.ts";
import { violation, type Violation } from "../failure.ts";

/**
 * Checks for conflicts between deprecated fields and their current equivalents. This must run before normalization, which merges
 * each such pair into one field. A definition may set both fields to the same contents, because Marathon before 1.5 returned
 * both.
 */
export function validateRaw(raw: RawApp): readonly Violation[] {
  const fetched = raw.fetch?.map(({ uri }) => uri);
  const defined = raw.portDefinitions?.map(({ port }) => port ?? 0);
  const isMapped = !!raw.container?.docker?.portMappings?.length; // If there are port mappings, `ports` lists their service ports.
  const rules: readonly (readonly [boolean, string])[] = [
    [contradicts(raw.uris, fetched), "cannot specify both uris and fetch fields"],
    [!!raw.container?.docker?.network && !!raw.networks?.length, "must not specify both container.docker.network and networks"],
    [!!raw.networks?.length && raw.ipAddress !== undefined, "must not specify both networks and ipAddress"],
    [hasRepeats((raw.ports ?? []).filter((port) => port !== 0)), "ports must be unique"],
    [raw.ipAddress !== undefined && !!raw.ports?.length && !isMapped, "cannot specify both an IP address and port"],
    [contradicts(raw.ports, defined), "cannot specify both ports and port definitions"],
    [raw.container?.docker?.network === "NONE", "unsupported docker network type NONE"],
    [
      !!raw.container?.portMappings?.length && !!raw.container.docker?.portMappings?.length,
      "cannot specify both portMappings and docker.portMappings",
    ],
    [
      !!raw.container?.portMappings?.length && !!raw.ipAddress?.discovery?.ports?.length,
      "container.portMappings and ipAddress.discovery.ports must not both be set",
    ],
  ];
  return rules.filter(([broken]) => broken).map(([, message]) => violation("/", message));
}

/** Whether both lists are non-empty and differ. */
function contradicts(old: readonly unknown[] | undefined, present: readonly unknown[] | undefined): boolean {
  if (!old?.length || !present?.length) return false;
  return old.length !== present.length || old.some((item, i) => item !== present[i]);
}

export function hasRepeats(items: readonly unknown[]): boolean {
  return new Set(items).size !== items.length;
}
