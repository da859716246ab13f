import { nested, violation, type Violation } from "./failure.ts";
import type { RawGroup } from "./read-group.ts";

/**
 * Rejects a group that combines `version` or `scaleBy` with any other field, even `id`, because the intent would be ambiguous.
 * For example, a user may fetch a group with GET, edit it, and submit it with its old `version`. That request is rejected instead
 * of being treated as a rollback.
 */
export function validateRawGroup(raw: RawGroup): readonly Violation[] {
  const given = Object.values(raw).filter((value) => value !== undefined).length;
  const exclusive = (["version", "scaleBy"] as const).filter((key) => raw[key] !== undefined && given > 1);
  const inside = (raw.groups ?? []).flatMap((group, i) => nested(`/groups(${i})`, validateRawGroup(group)));
  return [...exclusive.map((key) => violation(`/${key}`, "not allowed in conjunction with other properties.")), ...inside];
}
