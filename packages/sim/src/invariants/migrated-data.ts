import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** Checks that /shop/web is launched only if a migration has succeeded that was launched on the database's current volume. */
export class MigratedData {
  /** The volume that each task of the migration was launched on. */
  readonly #runs = new Map<string, string>();
  readonly #migrated = new Set<string>();

  /** @throws Violation */
  check({ instances, volumes, completions }: MarathonState): void {
    const { sinceMs = 0, volumes: [volume] = [] } = volumes.named.get("/shop/data") ?? {};
    if (volume?.originId === undefined) return; // Nothing has replaced the data yet.
    const launched = (appId: string): string[] =>
      instances.ofApp(appId).flatMap(({ task }) => (task && task.stagedAtMs >= sinceMs ? task.id : []));
    for (const id of launched("/shop/migrate")) this.#runs.set(id, volume.uuid);
    const { complete, taskId = "" } = completions.get("/shop/migrate") ?? {};
    if (complete && this.#runs.get(taskId) === volume.uuid) this.#migrated.add(volume.uuid);
    const [early] = this.#migrated.has(volume.uuid) ? [] : launched("/shop/web");
    if (early !== undefined) throw new Violation("migrations", `${early} was launched before ${volume.uuid} was migrated`);
  }

  /** The number of imported volumes that were migrated. */
  get count(): number {
    return this.#migrated.size;
  }
}
