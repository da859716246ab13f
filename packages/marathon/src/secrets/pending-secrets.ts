/** Decides which tasks get the values of a release in progress. */
import { type TaskInfo, withTaskSecrets } from "@mesolite/wire";
import type { Task } from "../model/instance.ts";
import type { PendingValue, StoredSecret } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export type PendingSecret = StoredSecret & { readonly pending: PendingValue };

export function pendingSecrets({ secrets }: MarathonState, isAwaited: (deploymentId: string) => boolean): PendingSecret[] {
  return [...secrets.values()].filter((secret): secret is PendingSecret => secret.pending?.awaits.some(isAwaited) === true);
}

/** A replacement for an old instance is launched from the old definition, and so gets the old value. */
export function getsPending({ id, versionInfo }: App, { release, apps }: PendingValue): boolean {
  return versionInfo.lastConfigChangeAt >= release && apps.includes(id);
}

/** Returns the value of `Task.pendingSecrets` for a launch from this definition. */
export function pendingSecretsOf({ secrets }: MarathonState, app: App): Task["pendingSecrets"] {
  const found = namedSecrets(app).flatMap((name) => {
    const pending = secrets.get(name)?.pending;
    return pending && getsPending(app, pending) ? { name, release: pending.release } : [];
  });
  return found.length > 0 ? found : undefined;
}

/** Returns the release whose pending value a task got, if any. */
export function releaseOfValue(task: Task | undefined, name: string): string | undefined {
  return task?.pendingSecrets?.find((one) => one.name === name)?.release;
}

/** Adds the releases to the references of a launch, for `withSecretValues`. */
export function withPendingReferences(info: TaskInfo, task: Task): TaskInfo {
  if (!task.pendingSecrets) return info;
  return withTaskSecrets(info, ({ reference, ...secret }) => ({
    ...secret,
    reference: reference && { ...reference, key: releaseOfValue(task, reference.name) },
  }));
}
