import type { Random } from "@mesolite/base";
import { allVolumes, type MarathonState } from "@mesolite/marathon";
import { type MarathonBackups, rawCopySuffix } from "../nodes/marathon-backups.ts";
import type { MarathonRequest } from "../nodes/marathon-node.ts";

/** A request that undoes or repeats earlier changes. `kind` is used in the batch report. */
export interface HistoryRequest {
  readonly kind: "rollBack" | "dropApps" | "reapply" | "deleteVolume" | "backUp" | "restore";
  readonly request: MarathonRequest;
}

const force = { force: ["true"] };
const maxBackups = 3;

/**
 * Draws one of these requests: a rollback, a group update that drops apps, an apply that recreates them, a volume deletion, a
 * backup or a restore.
 * @param definitions the request bodies that created apps and pods, by ID. Deleted apps and pods are included, so that they can
 * be recreated
 * @param backups undefined in clusters with jobs. After a restore, Marathon intentionally repeats scheduled job runs, which would
 * violate the job invariants
 */
export function drawHistoryRequest(
  random: Random,
  state: MarathonState,
  definitions: ReadonlyMap<string, unknown>,
  backups: MarathonBackups | undefined,
): HistoryRequest | undefined {
  const pick = <T>(items: readonly T[]): T | undefined => (items.length > 0 ? random.pick(items) : undefined);
  const kind = random.pick([
    "rollBack",
    "rollBack",
    "dropApps",
    "reapply",
    "reapply",
    "deleteVolume",
    "backUp",
    "restore",
  ] as const);
  const as = (request: MarathonRequest | false | undefined): HistoryRequest | undefined =>
    request ? { kind, request } : undefined;
  switch (kind) {
    case "rollBack": {
      const app = pick([...state.root.apps.values()]);
      const version = random.chance(0.3) ? pick([...(state.versions.get(app?.id ?? "")?.keys() ?? [])]) : undefined;
      const query: MarathonRequest["query"] = version === undefined ? {} : { version: [version] };
      return as(app && { method: "POST", path: `/v2/${app.pod ? "pods" : "apps"}${app.id}/rollback`, query });
    }
    case "dropApps": {
      const version = random.chance(0.6) ? pick(state.rootVersions)?.version : undefined;
      return as({ method: "PUT", path: "/v2/groups", query: force, body: version === undefined ? { apps: [] } : { version } });
    }
    case "reapply":
      return as({ method: "POST", path: "/v2/apply", query: force, body: chained(random, definitions) });
    case "deleteVolume": {
      const volume = pick([...allVolumes(state)]);
      return as(volume && { method: "DELETE", path: `/v2/volumes/${volume.id}` });
    }
    case "backUp": {
      const file = `file:///backups/${random.int(maxBackups)}${random.chance(0.5) ? rawCopySuffix : ""}`;
      return as(
        backups && state.frameworkId !== undefined && { method: "DELETE", path: "/v2/leader", query: { backup: [file] } },
      );
    }
    case "restore": {
      const path = pick(backups?.paths ?? []);
      return as(path !== undefined && { method: "DELETE", path: "/v2/leader", query: { restore: [`file://${path}`] } });
    }
  }
}

/**
 * Returns the definitions with random dependencies added: some apps depend on the previous entry in the list. Dependent apps are
 * deployed in one deployment with several steps.
 */
function chained(random: Random, definitions: ReadonlyMap<string, unknown>): readonly unknown[] {
  const ids = [...definitions.keys()];
  return [...definitions.values()].map((body, i) => {
    const isApp = typeof body === "object" && body !== null && !("containers" in body);
    return isApp && i > 0 && random.chance(0.3) ? { ...body, dependencies: [ids[i - 1]] } : body;
  });
}
