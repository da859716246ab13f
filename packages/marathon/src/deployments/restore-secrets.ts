/** Extends a rollback to the instances that run with a value which it discards. */
import { counts, hasLiveTask, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootDraft } from "../runspec/root.ts";
import { receivedSecrets } from "../runspec/secret-uses.ts";
import { pendingSecrets, releaseOfValue } from "../secrets/pending-secrets.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { heldUpdateOf } from "../versions/canaries.ts";
import { markRestart } from "./update-root.ts";

/** Returns the apps whose definition in `apps` would keep an instance that has a pending value of these deployments. */
export function holdersOfPending(state: MarathonState, apps: ReadonlyMap<string, App>, deploymentIds: readonly string[]): App[] {
  const secrets = new Map(pendingSecrets(state, (id) => deploymentIds.includes(id)).map(({ name, pending }) => [name, pending]));
  const holds = (app: App, name: string): boolean =>
    state.instances
      .ofApp(app.id)
      .some(
        (one) =>
          counts(one) && hasLiveTask(one) && isNew(app, one) && releaseOfValue(one.task, name) === secrets.get(name)?.release,
      );
  return [...new Set([...secrets.values()].flatMap((pending) => pending.apps))]
    .flatMap((id) => apps.get(id) ?? [])
    .filter((app) => app.lifecycle !== "once" && receivedSecrets(app).some((name) => secrets.has(name) && holds(app, name)));
}

/** @param deploymentIds the deployments that the rollback stops */
export function restoreSecrets(state: MarathonState, draft: RootDraft, deploymentIds: readonly string[]): void {
  for (const app of holdersOfPending(state, draft.apps.whole, deploymentIds)) {
    // A rollback does not pause, so it would promote the canaries of an app that it leaves alone.
    if (app !== state.root.apps.get(app.id) || !heldUpdateOf(state, app.id))
      draft.apps.set(app.id, markRestart(app, draft.version));
  }
}
