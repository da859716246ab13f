import { type Team, type TeamChange } from "@mesolite/api";
import { isSame, mergeEdit } from "../../shared/merge-edit.ts";

/**
 * Returns the request for the differences between `base` and `edited`. The server replaces a quota or a list as a whole, so each
 * of them starts from its latest value.
 */
export function teamChange(base: Team, edited: Team, latest: Team): TeamChange {
  const { policy, ...settings } = mergeEdit(base, edited, latest);
  const differences = <Fields extends object>(before: Fields, after: Fields): [string, unknown][] =>
    (Object.keys({ ...before, ...after }) as (keyof Fields & string)[])
      .filter((name) => !isSame(before[name], after[name]))
      .map((name) => [name, after[name] ?? null]);
  const members = differences(latest.policy, policy);
  return {
    ...Object.fromEntries(differences(latest, { ...latest, ...settings })),
    ...(members.length > 0 && { policy: Object.fromEntries(members) }),
  };
}
