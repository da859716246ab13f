import type { Plan } from "@mesolite/api";
import type { Projects } from "../objections/reviewed-change.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { releasesOf } from "../versions/release-history.ts";

/** Recognizes an outdated checkout. Marathon knows the order of commits only from the releases that had them. */
export function undoneReleases(
  state: MarathonState,
  projects: Projects,
  caller: string | undefined,
  canView: CanView,
): Plan["undoneReleases"] {
  const found = [...projects].flatMap(([id, { revision }]) => {
    const releases = revision && canView(id) ? releasesOf(state, id) : [];
    const succeeded = releases.filter((one) => one.outcome === "succeeded" && one.revision);
    const current = succeeded.at(-1);
    if (!current?.revision || current.principal === undefined || current.principal === caller) return [];
    const {
      number,
      principal,
      revision: { commit },
    } = current;
    const [own, theirs] = [revision?.commit, commit].map((wanted) => succeeded.find((one) => one.revision?.commit === wanted));
    return own && theirs && own.number < theirs.number ? { id, number, principal, commit } : [];
  });
  return found.length > 0 ? found : undefined;
}
