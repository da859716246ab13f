import type { Plan } from "@mesolite/api";
import type { Projects } from "../objections/reviewed-change.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { releasesOf } from "../versions/release-history.ts";

/** Recognizes an outdated checkout. A shallow clone, which has the commit of no release, does not count as one. */
export function undoneReleases(
  state: MarathonState,
  projects: Projects,
  caller: string | undefined,
  canView: CanView,
): Plan["undoneReleases"] {
  const found = [...projects].flatMap(([id, { revision, history = [] }]) => {
    const releases = revision && canView(id) ? releasesOf(state, id) : [];
    const succeeded = releases.filter((one) => one.outcome === "succeeded" && one.revision);
    const current = succeeded.at(-1);
    if (!current?.revision || current.principal === undefined || current.principal === caller) return [];
    const {
      number,
      principal,
      revision: { commit },
    } = current;
    const contained = new Set([revision?.commit, ...history]);
    const own = succeeded.find((one) => contained.has(one.revision?.commit));
    const theirs = succeeded.find((one) => one.revision?.commit === commit);
    return own && theirs && own.number < theirs.number && !contained.has(commit) ? { id, number, principal, commit } : [];
  });
  return found.length > 0 ? found : undefined;
}
