/** Keeps or discards the pending values of secrets when their deployments end. */
import type { DeploymentPlan } from "../model/deployment.ts";
import { type PendingValue, remembered, type StoredSecret } from "../model/stored-secret.ts";
import type { CancelReason } from "../outbox/deployment-events.ts";
import { forgetRemovedProjects, groupOfSecret } from "../volumes/forget-removed-projects.ts";
import { namedSecrets, usedSecrets } from "../runspec/secret-uses.ts";
import { keepEarlierValues } from "../secrets/keep-earlier-values.ts";
import { getsPending, type PendingSecret, pendingSecrets } from "../secrets/pending-secrets.ts";
import { completionOf } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { healthOf } from "../versions/version-health.ts";

export function storeSecret(turn: Turn, secret: StoredSecret): void {
  const before = turn.state.secrets.get(secret.name);
  if (before) keepEarlierValues(turn, before, secret);
  turn.state.secrets.set(secret.name, secret);
  turn.state.certificates.revision++;
  turn.persist(storeKeys.secret(secret.name), secret);
}

/** Stores a pending value. If it awaits no deployment, it becomes the value of the secret. */
export function storePending(turn: Turn, secret: StoredSecret, pending: PendingValue): void {
  const { sealed, keyId, changedBy, release, awaits } = pending;
  if (awaits.length > 0) return storeSecret(turn, { ...secret, pending });
  const rotatedOut = remembered([...(secret.rotatedOut ?? []), secret.sealed]);
  const { name } = secret;
  storeSecret(turn, { name, sealed, keyId, changedAt: turn.timestamp, changedBy, release, rotatedOut });
}

export function settleSecretsOfFinished(turn: Turn, deploymentId: string): void {
  const { state } = turn;
  const unproven: PendingSecret[] = [];
  for (const secret of pendingSecrets(state, (id) => id === deploymentId)) {
    const { pending } = secret;
    // A forced change may have divided the apps among several deployments.
    const others = pending.isTakenOver ? state.deployments.ofApps(pending.apps).map(({ plan }) => plan.id) : [];
    const awaits = [...new Set([...pending.awaits, ...others])].filter((id) => id !== deploymentId);
    if (awaits.length === 0 && pending.isTakenOver && !hasWorked(state, secret)) unproven.push(secret);
    else storePending(turn, secret, { ...pending, awaits });
  }
  discardPending(turn, unproven);
}

/** A forced change, such as scaling, completes the work of the deployment that it replaces. */
export function settleSecretsOfStopped(
  turn: Turn,
  deploymentId: string,
  { code }: CancelReason,
  successor?: DeploymentPlan,
): void {
  const secrets = pendingSecrets(turn.state, (id) => id === deploymentId);
  if (code !== "superseded" || !successor) return discardPending(turn, secrets);
  for (const secret of secrets) {
    const awaits = secret.pending.awaits.map((id) => (id === deploymentId ? successor.id : id));
    storePending(turn, secret, { ...secret.pending, awaits, isTakenOver: true });
  }
}

/** A restore keeps the current secrets, but not the deployments for which their pending values wait. */
export function discardAbandonedSecrets(turn: Turn): void {
  discardPending(
    turn,
    pendingSecrets(turn.state, (id) => !turn.state.deployments.has(id)),
  );
}

/** A forced change also finishes if it removes or suspends the apps, which proves nothing about the value. */
function hasWorked(state: MarathonState, { name, pending }: PendingSecret): boolean {
  const users = pending.apps.flatMap((id) => state.root.apps.get(id) ?? []).filter((app) => usedSecrets(app).includes(name));
  return (
    users.length > 0 &&
    users
      .filter((app) => namedSecrets(app).includes(name))
      .every((app) => getsPending(app, pending) && (healthOf(state, app) !== "never" || completionOf(state, app)?.complete))
  );
}

/** Also records the names in the releases that sent the values. */
export function discardPending(turn: Turn, secrets: readonly PendingSecret[]): void {
  if (secrets.length === 0) return;
  const { releases } = turn.state;
  for (const secret of secrets) {
    storeSecret(turn, { ...secret, pending: undefined });
    log(turn, "warn", `The secret ${secret.name} keeps its previous value, because its release has not succeeded`);
  }
  for (const release of [...releases.all()]) {
    if (release.outcome !== "failed" && release.outcome !== "cancelled") continue;
    const names = secrets
      .filter(
        ({ pending }) => release.version >= pending.release && pending.apps.some((id) => id.startsWith(`${release.groupId}/`)),
      )
      .map(({ name }) => name);
    if (names.length > 0) releases.put(turn, { ...release, discardedSecrets: [...(release.discardedSecrets ?? []), ...names] });
  }
}

export function forgetSecret(turn: Turn, name: string): void {
  const { state } = turn;
  const before = state.secrets.get(name);
  if (before) keepEarlierValues(turn, before, undefined);
  state.secrets.delete(name);
  state.reencryptions.delete(name);
  state.certificates.revision++;
  turn.persist(storeKeys.secret(name), undefined);
  forgetRemovedProjects(turn, [groupOfSecret(name)]);
}
