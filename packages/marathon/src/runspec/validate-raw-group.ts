import { nested, violation, type Violation } from "./failure.ts";
import type { RawGroup } from "./read-group.ts";

/**
 * `version` and `scaleBy` cannot be combined with any other field, not even `id`, because the intent would be ambiguous. For
 * example, a group that was fetched with GET and then edited still has its `version`. It is rejected instead of being rolled
 * back.
 */
export function validateRawGroup(raw: RawGroup): readonly Violation[] {
  const given = Object.values(raw).filter((value) => value !== undefined).length;
  const exclusive = (["version", "scaleBy"] as const).filter((key) => raw[key] !== undefined && given > 1);
  const inside = (raw.groups ?? []).flatMap((group, i) => nested(`/groups(${i})`, validateRawGroup(group)));
  return [...exclusive.map((key) => violation(`/${key}`, "not allowed in conjunction with other properties.")), ...inside];
}
