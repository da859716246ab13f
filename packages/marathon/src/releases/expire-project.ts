/** Removes a preview with its volumes, secrets and variables when its time is up. Whatever else is in its group stays. */
import { isComposeService } from "@mesolite/base";
import { forgetSecret } from "../deployments/settle-secrets.ts";
import { synchronousEdit, updateRoot } from "../deployments/update-root.ts";
import type { Projects } from "../objections/reviewed-change.ts";
import { type Caller, forbidden, secretPath } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { ancestorsOf, isWithin, parentId } from "../runspec/path-id.ts";
import { appsWithin, removeGroups } from "../runspec/root.ts";
import { usedSecrets } from "../runspec/secret-uses.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import type { Sliced } from "../slices.ts";
import { wallClockMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Expiry } from "../state/project-state.ts";
import { type ReadContext, setTimer, type Turn } from "../turn.ts";
import { destroyedBy, destroyVolumes } from "../volumes/remove-volumes.ts";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];

export function expiryRefusal(state: MarathonState, caller: Caller, projects: Projects): Refusal | undefined {
  for (const [id, { expiresInSeconds }] of projects) {
    const refusal = expiresInSeconds === undefined ? undefined : forbidden(state, caller, "delete_apps", id);
    if (refusal) return refusal;
    if (expiresInSeconds && (id === "/" || id === `/${teamRoleOf(state.config, id)}`))
      return { kind: "conflict", message: `${id} is the group of a whole team, and cannot expire. Choose another name with -p` };
  }
  return undefined;
}

export function setExpiries(turn: Turn, projects: Projects): void {
  for (const [id, { expiresInSeconds }] of projects)
    if (expiresInSeconds === 0) turn.state.projects.expiries.delete(turn, id);
    else if (expiresInSeconds) expireAfter(turn, id, expiresInSeconds * 1_000);
}

/** An expiry that is long overdue probably comes from a backup, and may have been cancelled since. Its owner gets a day. */
export function resumeExpiries(turn: Turn): void {
  for (const expiry of turn.state.projects.expiries.all())
    if (leftMs(turn, expiry) < -hourMs) expireAfter(turn, expiry.id, dayMs);
    else wakeAfter(turn, expiry.id, leftMs(turn, expiry));
}

/** @returns a function that applies the prepared removal */
export function* prepareExpiry(now: ReadContext, id: string): Sliced<(turn: Turn) => void> {
  const expiry = now.state.projects.expiries.get(id);
  if (!expiry) return () => {};
  if (leftMs(now, expiry) > 0) return (turn) => wakeAfter(turn, id, leftMs(turn, expiry));
  const services = new Set(now.state.projects.get(id)?.services);
  const hasOthers = appsWithin(now.state.root, id).length > services.size;
  const edit = synchronousEdit((draft) => {
    if (hasOthers) for (const service of services) draft.apps.delete(service);
    else removeGroups(draft, [id]);
  });
  const { prepared, make } = yield* updateRoot(now, edit, { by: "marathon", force: true, removal: { id, withVolumes: false } });
  const usedElsewhere = new Set<string>();
  for (const app of now.state.root.apps.values()) {
    if (!services.has(app.id)) for (const name of usedSecrets(app)) usedElsewhere.add(name);
    yield 0.05;
  }
  return (turn) => {
    const { state } = turn;
    const volumes = prepared.ok ? destroyedBy(state, { id, withVolumes: true }, prepared.value.deployment.plan.change) : [];
    const owners = dataOwnersOf(state, id);
    const own = volumes.filter(({ name, appId }) => owners.has(name ?? appId));
    // A backup or a move of one of its volumes finishes first.
    if (own.some((one) => one.operationId) || !make(turn).ok) return wakeAfter(turn, id, minuteMs);
    destroyVolumes(turn, own);
    state.projects.expiries.delete(turn, id);
    for (const name of [...state.secrets.keys()]) {
      const path = secretPath(name);
      const isInner = (group: string): boolean => group.startsWith(`${id}/`) && state.projects.get(group) !== undefined;
      if (!isWithin(parentId(path), id) || ancestorsOf(path).some(isInner) || usedElsewhere.has(name)) continue;
      if ([...state.jobs.bySecret.declaring(name)].every(({ id: jobId }) => state.jobs.jobs.get(jobId)?.managedBy))
        forgetSecret(turn, name);
    }
  };
}

/** Returns the IDs of a project's present and former services, and the names of the volumes that they have mounted. */
function dataOwnersOf(state: MarathonState, id: string): ReadonlySet<string> {
  const released = state.releases.of(id).flatMap(({ content }) => content.apps);
  const apps = [...appsWithin(state.root, id), ...released].filter((app) => parentId(app.id) === id && isComposeService(app));
  const removed = state.origins.ofGroup(id).flatMap((origin) => origin.removed ?? []);
  return new Set([
    ...apps.flatMap((app) => [app.id, ...volumeNamesOf(app)]),
    ...removed.flatMap((service) => [
      service.id,
      ...service.mounts.flatMap(({ kind, source }) => (kind === "named" ? source : [])),
    ]),
  ]);
}

function expireAfter(turn: Turn, id: string, delayMs: number): void {
  turn.state.projects.expiries.put(turn, { id, atMs: wallClockMs(turn.state, turn.nowMs) + delayMs });
  wakeAfter(turn, id, delayMs);
}

function leftMs({ state, nowMs }: ReadContext, { atMs }: Expiry): number {
  return atMs - wallClockMs(state, nowMs);
}

/** The wall clock may be set in the meantime. */
function wakeAfter(turn: Turn, id: string, delayMs: number): void {
  setTimer(turn, `expiry${id}`, turn.nowMs + Math.max(0, Math.min(delayMs, hourMs)), { kind: "expiryDue", id });
}
