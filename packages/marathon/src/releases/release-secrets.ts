/** Decides which secrets a release stores, and which apps it restarts for them. */
import type { SecretPlan } from "@mesolite/api";
import { markRestart } from "../deployments/update-root.ts";
import { counts, hasLiveTask, isNew } from "../model/instance.ts";
import { reencrypted, type SealedValue } from "../model/stored-secret.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootDraft } from "../runspec/root.ts";
import { receivedSecrets } from "../runspec/secret-uses.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface SentSecret {
  readonly name: string;
  /** Absent if the request keeps the stored value. */
  readonly value?: SealedValue | undefined;
}

export function isWritten({ change }: Pick<SecretPlan, "change">): boolean {
  return change === "create" || change === "update";
}

export function secretChangeOf({ secrets, reencryptions }: MarathonState, { name, value }: SentSecret): SecretPlan["change"] {
  const stored = secrets.get(name);
  if (!value) return "refresh";
  if (!stored) return "create";
  const sameAs = reencrypted(reencryptions.get(name), value.sameAs);
  if (sameAs === stored.sealed) return "refresh";
  return stored.rotatedOut?.some((sealed) => sealed === sameAs) ? "keep" : "update";
}

/** Restarts the apps of the request that do not have the latest values. @returns the secrets that there is something to say about */
export function* restartUsers(
  state: MarathonState,
  draft: RootDraft,
  sent: readonly SentSecret[],
  canView: CanView,
): Sliced<readonly SecretPlan[]> {
  if (sent.length === 0) return [];
  const plans = new Map(
    sent.map((one) => {
      const { changedAt, valueSince = changedAt, changedBy } = state.secrets.get(one.name) ?? {};
      const [apps, otherApps]: [string[], string[]] = [[], []];
      return [
        one.name,
        { name: one.name, change: secretChangeOf(state, one), changedAt: valueSince, changedBy, apps, otherApps },
      ];
    }),
  );
  const named = draft.apps.changes();
  for (const app of [...draft.apps.whole.values()]) {
    const current = draft.before.apps.get(app.id);
    for (const plan of receivedSecrets(app).flatMap((name) => plans.get(name) ?? [])) {
      if (!named[app.id]) {
        if (isWritten(plan) && canView(app.id)) plan.otherApps.push(app.id);
      } else if (isWritten(plan) || (current && hasOlderValue(state, current, plan))) {
        plan.apps.push(app.id);
        if (current) draft.apps.set(app.id, markRestart(app, draft.version));
      }
    }
    yield 0.05;
  }
  return [...plans.values()].filter(({ change, apps }) => change !== "refresh" || apps.length > 0);
}

/** A task gets its secrets at its launch. The old instances of a deployment in progress are replaced anyway. */
function hasOlderValue({ instances, deployments }: MarathonState, app: App, { name, changedAt }: SecretPlan): boolean {
  if (changedAt === undefined || !receivedSecrets(app).includes(name)) return false;
  const [changedAtMs, isDeploying] = [Date.parse(changedAt), deployments.ofApp(app.id).length > 0];
  return instances
    .ofApp(app.id)
    .some((one) => counts(one) && hasLiveTask(one) && one.task!.stagedAtMs < changedAtMs && (!isDeploying || isNew(app, one)));
}
