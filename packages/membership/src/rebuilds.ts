/** A test of a rebuild looks like a real one, so a rebuilt cluster leaves the old one's backups alone until an administrator decides. */
import { type ClusterWarning, unconfirmedRebuild } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState } from "./cluster-state.ts";
import { type Refusal, refuse } from "./refusal.ts";

/** Confirming twice succeeds, so that the request can be retried. */
export function confirmRebuild(state: ClusterState): Result<ClusterState, Refusal> {
  const { rebuilds = [] } = state;
  if (rebuilds.length === 0)
    return refuse("conflict", "This cluster was not rebuilt from a backup, so there is nothing to confirm");
  const last = unconfirmedRebuild(rebuilds);
  return ok(last ? { ...state, rebuilds: rebuilds.map((one) => (one === last ? { ...one, isConfirmed: true } : one)) } : state);
}

export function rebuildWarnings({ rebuilds }: ClusterState): ClusterWarning[] {
  if (!unconfirmedRebuild(rebuilds)) return [];
  const text =
    "The cluster was rebuilt, and deletes no backup until an administrator confirms that it replaces the old one. Unless this is a test, run `mesolite cluster confirm-rebuild`";
  return [{ code: "rebuildUnconfirmed", text }];
}
