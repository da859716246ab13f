/** Decides which secrets a release stores, and which apps it restarts for them. */
import type { SecretPlan } from "@mesolite/api";
import { discardPending, storePending } from "../deployments/settle-secrets.ts";
import { markRestart } from "../deployments/update-root.ts";
import { counts, hasLiveTask, isNew, type Task } from "../model/instance.ts";
import { canDecrypt, type PendingValue, reencrypted, type SealedValue, type StoredSecret } from "../model/stored-secret.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { isWithin } from "../runspec/path-id.ts";
import type { RootDraft } from "../runspec/root.ts";
import { receivedSecrets, usedSecrets } from "../runspec/secret-uses.ts";
import { getsPending, releaseOfValue } from "../secrets/pending-secrets.ts";
import type { SecretCopy } from "./shared-secret-files.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";

export interface SentSecret {
  readonly name: string;
  /** Absent if the request keeps the stored value. */
  readonly value?: SealedValue | undefined;
  /** Whether the value applies only if the secret does not exist. */
  readonly isInitial?: boolean | undefined;
  /** Whether the value is a part of the project's definition, and so follows its files back to an earlier value. */
  readonly isDefined?: boolean | undefined;
  /** Whether another client has supplied the stored value. */
  readonly isFromOtherSupplier?: boolean | undefined;
  readonly sameIn?: readonly SecretCopy[] | undefined;
  /** The secret of another project that the value belongs to. */
  readonly meantFor?: string | undefined;
}

export function isWritten({ change }: Pick<SecretPlan, "change">): boolean {
  return change === "create" || change === "update";
}

export function secretChangeOf(state: MarathonState, sent: SentSecret): SecretPlan["change"] {
  const [{ secrets, reencryptions }, { name, value, isInitial, isDefined }] = [state, sent];
  const stored = secrets.get(name);
  if (!value || (isInitial && stored)) return "refresh";
  if (!stored) return "create";
  const sameAs = reencrypted(reencryptions.get(name), value.sameAs);
  if (sameAs === stored.sealed || resentValue(state, { name, value })) return "refresh";
  if (isDefined && stored.release !== undefined) return "update";
  return sent.isFromOtherSupplier || sent.meantFor !== undefined || isOutOfDate(state, sent) ? "keep" : "update";
}

function isOutOfDate({ secrets, reencryptions }: MarathonState, { name, value }: SentSecret): boolean {
  const sameAs = reencrypted(reencryptions.get(name), value?.sameAs);
  return value?.earlierVersion !== undefined || secrets.get(name)?.rotatedOut?.some((sealed) => sealed === sameAs) === true;
}

/** Returns the pending value of an earlier release, if the request has the same. */
function resentValue({ secrets, reencryptions }: MarathonState, { name, value }: SentSecret): PendingValue | undefined {
  const pending = secrets.get(name)?.pending;
  return pending?.sealed === reencrypted(reencryptions.get(name), value?.sameAs) ? pending : undefined;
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
      const change = secretChangeOf(state, one);
      const earlierVersion = change === "keep" ? one.value?.earlierVersion : undefined;
      const hasOtherSupplier = (change === "keep" && !isOutOfDate(state, one)) || undefined;
      const meantFor = hasOtherSupplier && one.meantFor;
      const plan = { name: one.name, change, changedAt: valueSince, changedBy, earlierVersion, hasOtherSupplier, meantFor };
      return [one.name, { ...plan, apps, otherApps }];
    }),
  );
  const resent = new Map(sent.map((one) => [one.name, resentValue(state, one)]));
  const named = draft.apps.changes();
  for (const app of [...draft.apps.whole.values()]) {
    const current = draft.before.apps.get(app.id);
    for (const plan of receivedSecrets(app).flatMap((name) => plans.get(name) ?? [])) {
      if (!named[app.id]) {
        if (isWritten(plan) && canView(app.id)) plan.otherApps.push(app.id);
      } else if (isWritten(plan) || (current && hasOtherValue(state, current, plan, resent.get(plan.name)))) {
        plan.apps.push(app.id);
        if (current) draft.apps.set(app.id, markRestart(app, draft.version));
      }
    }
    yield 0.05;
  }
  return [...plans.values()].filter(({ change, apps }) => change !== "refresh" || apps.length > 0);
}

/** A task gets its secrets at its launch. The old instances of a deployment in progress are replaced anyway. */
function hasOtherValue(
  state: MarathonState,
  app: App,
  { name, changedAt }: SecretPlan,
  resent: PendingValue | undefined,
): boolean {
  if (changedAt === undefined || !receivedSecrets(app).includes(name)) return false;
  if (resent) return !getsPending(app, resent);
  const { pending, release } = state.secrets.get(name) ?? {};
  if (pending && getsPending(app, pending)) return true;
  const [changedAtMs, isDeploying] = [Date.parse(changedAt), state.deployments.ofApp(app.id).length > 0];
  const isOther = (task: Task): boolean => {
    const origin = releaseOfValue(task, name);
    return origin === undefined ? task.stagedAtMs < changedAtMs : origin !== release;
  };
  return state.instances
    .ofApp(app.id)
    .some((one) => counts(one) && hasLiveTask(one) && isOther(one.task!) && (!isDeploying || isNew(app, one)));
}

/** The apps that a request defines or removes. */
export interface ReleaseScope {
  readonly version: string;
  readonly appIds: ReadonlySet<string>;
  /** App IDs by the name of a secret. */
  readonly users: ReadonlyMap<string, readonly string[]>;
}

export function* scopeOf(draft: RootDraft): Sliced<ReleaseScope> {
  const named = draft.apps.changes();
  const users = new Map<string, string[]>();
  for (const [id, { after }] of Object.entries(named)) {
    for (const name of after ? usedSecrets(after) : []) {
      if (!users.has(name)) users.set(name, []);
      users.get(name)!.push(id);
    }
    yield 0.05;
  }
  return { version: draft.version, appIds: new Set(Object.keys(named)), users };
}

/**
 * Stores the changed values as pending, after the deployments of the request have started.
 * @returns the secrets to store immediately, because they have no value to return to
 */
export function stageSecrets(turn: Turn, sent: readonly SentSecret[], scope: ReleaseScope): readonly StoredSecret[] {
  const { state, timestamp: changedAt, principal: changedBy } = turn;
  const outdated = sent.flatMap((one) => {
    const stored = state.secrets.get(one.name);
    const pending = stored?.pending;
    if (!pending || resentValue(state, one)) return [];
    // Another project may use the secret too. Its release leaves the pending value alone, unless it has a new one.
    const isReplaced = secretChangeOf(state, one) === "update" || pending.apps.some((id) => scope.appIds.has(id));
    return isReplaced ? { ...stored, pending } : [];
  });
  discardPending(turn, outdated);
  const releases = [...state.releases.all()].filter(({ version }) => version === scope.version);
  const all = state.deployments.ofApps([...scope.appIds]);
  const created: StoredSecret[] = [];
  for (const one of sent) {
    const { name, value } = one;
    const [stored, resent] = [state.secrets.get(name), resentValue(state, { name, value })];
    if (!value || !(resent || isWritten({ change: secretChangeOf(state, one) }))) continue;
    const { sealed, keyId } = value;
    if (!stored || !canDecrypt(state, stored)) {
      created.push({ name, sealed, keyId, changedAt, changedBy });
      continue;
    }
    const apps = [...new Set([...(resent?.apps ?? []), ...(scope.users.get(name) ?? [])])];
    const awaits = new Set([
      ...(resent?.awaits ?? []),
      ...(apps.length > 0 ? state.deployments.ofApps(apps) : all).map(({ plan }) => plan.id),
      ...releases.flatMap((release) => (apps.some((id) => isWithin(id, release.groupId)) ? release.awaits : [])),
    ]);
    const origin = resent ?? { sealed, keyId, changedBy, release: scope.version };
    storePending(turn, stored, { ...origin, apps, awaits: [...awaits], isTakenOver: undefined });
  }
  return created;
}
