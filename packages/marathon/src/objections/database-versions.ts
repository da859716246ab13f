/** PostgreSQL cannot read the data of another major version. It then fails to start, or creates an empty database beside it. */
import type { Objection } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { type DataMount, isShownBy } from "../runspec/app/data-mounts.ts";
import { parentId } from "../runspec/path-id.ts";
import { byParent } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type ServiceData, serviceDataOf } from "../state/service-origins.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { healthOf, lastHealthy } from "../versions/version-health.ts";
import { postgresVersionOf } from "./data-directories.ts";
import { holdsData, removedServices } from "./hidden-data.ts";
import type { Rule } from "./reviewed-change.ts";

/** Keeps the record below 100 kB. `apply` inspects a forgotten image again. */
const maxDigests = 1_000;

export function recordPostgresVersion(turn: Turn, digests: readonly string[], version: string): void {
  const known = turn.state.postgresVersions;
  const added = digests.filter((digest) => /^sha256:[0-9a-f]{64}$/.test(digest) && !known.has(digest));
  if (added.length === 0 || !/^[\d.]{1,5}$/.test(version)) return;
  for (const digest of added) known.set(digest, version);
  for (const digest of [...known.keys()].slice(0, -maxDigests)) known.delete(digest);
  turn.persist(storeKeys.postgresVersions, [...known]);
}

export const databaseVersions: Rule = function* ({ state, update }) {
  const changes = Object.values(update.deployment.plan.change.apps);
  const leaving = byParent(
    changes.flatMap(({ before, after }) => (before && !after ? before : [])),
    ({ id }) => id,
  );
  const found: Objection[] = [];
  for (const { before, after } of changes) {
    yield 0.2;
    // Migrations and scheduled services use the image for its client programs.
    if (!after || !isComposeService(after) || after.lifecycle === "once" || after.schedule) continue;
    const [{ id }, next] = [after, serviceDataOf(after)];
    const version = postgresVersionOf(state, next);
    if (version === undefined) continue;
    // A version that has never worked has left the data as it was.
    const proven = before && healthOf(state, before) === "never" && lastHealthy(state, id);
    if (proven && postgresVersionOf(state, serviceDataOf(proven)) === version) continue;
    const earlier = before
      ? [serviceDataOf(before)]
      : [...(leaving.get(parentId(id)) ?? []).map(serviceDataOf), ...removedServices(state, parentId(id))];
    const versions = earlier.flatMap((old) => (inherits(state, next, old) ? (postgresVersionOf(state, old) ?? []) : []));
    yield earlier.length / 5;
    if (versions.length === 0 || versions.includes(version)) continue;
    const text = `${id} would change from PostgreSQL ${versions[0]} to ${version}, and one major version cannot read the data of another. To keep the data, stay on the previous image. To change the version, export the data with pg_dumpall, and then use a new volume and --accept-data-loss.`;
    found.push({ code: "databaseVersion", id, text, consent: "dataLoss" });
  }
  return found;
};

/** Whether a service takes over the database of an earlier definition. A new image may declare its own volume at another path. */
function inherits(state: MarathonState, next: ServiceData, old: ServiceData): boolean {
  const written = old.mounts.filter((mount) => mount.isWritable && holdsData(state, mount));
  const isSettings = ({ path }: DataMount): boolean => /^\/(etc|run|var\/run|docker-entrypoint-initdb\.d)(\/|$)/.test(path);
  return written.some(
    (mount) => !isSettings(mount) && (isShownBy(next.mounts, mount) || (mount.kind === "instance" && old.id === next.id)),
  );
}
