/** `mesolite restore`: returns a running cluster to the state of a backup. The machines and their agents stay as they are. */
import { createHash } from "node:crypto";
import type { RestoreChange, RestoreReport } from "@mesolite/api";
import { errorMessage, ok, oneLine } from "@mesolite/base";
import type { Json } from "@mesolite/client";
import { type ClusterState, startRollout, userOf, type UserRecord, withRestoredAccess } from "@mesolite/membership";
import { forEachInSlices } from "@mesolite/runtime";
import { master } from "@mesolite/wire";
import { withoutRetiredPassword } from "../frameworks/framework-secret.ts";
import type { MemberContext } from "../member-context.ts";
import { reencrypted } from "../settings/encrypted-values.ts";
import { checkSignature, contentBox, signatureWarnings } from "./encrypted-keys.ts";
import { teamChanges } from "./team-changes.ts";
import { type Backup, type BackupSummary, decodeArchive } from "./archive.ts";
import { BackupError } from "./backup-error.ts";
import { deletedVolumes, keptValueNotes, marathonChanges } from "./marathon-plan.ts";
import { compare, type MasterPlan, masterPlan } from "./master-plan.ts";
import { RestoreSession } from "./restore-session.ts";
import { saveBackup } from "./saved-backups.ts";
import { type SettingsPlan, settingsPlan } from "./settings-plan.ts";
import { type Snapshot, takeSnapshot } from "./stores.ts";

const safetyRetention = { recent: 10, days: 0 };

interface Plan {
  readonly marathon: readonly RestoreChange[];
  readonly master: MasterPlan;
  readonly users: readonly RestoreChange[];
  readonly config: SettingsPlan;
  readonly report: RestoreReport;
}

/** Reports what a restore would change. @param caller the principal whose account is left unchanged */
export async function previewRestore(context: MemberContext, backup: Backup, caller: string): Promise<RestoreReport> {
  checkBackup(context, backup);
  return (await planOf(context, await takeSnapshot(context), backup, caller)).report;
}

/** Reports what a restore would create after ZooKeeper has lost its data. */
export async function previewRebuild(context: MemberContext, backup: Backup): Promise<RestoreReport> {
  checkBackup(context, backup);
  const changes: RestoreChange[] = [
    // Clients skip a restore without changes, but even a backup without apps repairs the cluster.
    { kind: "group", id: "/", action: "create" },
    ...(await marathonChanges(new Map(), backup.marathon)),
    ...masterPlan(new Map(), backup.master).changes,
  ];
  const notes = [
    ...signatureWarnings(backup, context.keys),
    "The backup replaces the damaged data of ZooKeeper, whose files are kept. Machines, users and settings stay as they are",
    "Tasks that were launched since the backup are killed. No persistent volume is destroyed; see `mesolite volumes`",
  ];
  return { createdAtMs: backup.createdAtMs, changes, notes, planId: await planIdOf(changes) };
}

/**
 * Saves a backup of the current state, and then restores Marathon, the master's settings and the users. Each part is skipped if it
 * equals the backup, so repeating a restore that failed finishes it.
 * @param planId the ID from the dry run that the operator has confirmed
 * @throws BackupError
 */
export async function restore(context: MemberContext, backup: Backup, caller: string, planId?: string): Promise<RestoreReport> {
  checkBackup(context, backup);
  const session = await RestoreSession.open(context);
  try {
    const current = await takeSnapshot(context);
    const plan = await planOf(context, current, backup, caller);
    if (plan.report.changes.length === 0) return plan.report;
    if (planId !== undefined && planId !== plan.report.planId)
      throw new BackupError(
        "conflict",
        "The cluster has changed since the changes were listed. Nothing was changed. Run the command again",
      );
    const name = await saveBackup(context, current, "before-restore", safetyRetention).catch((error: unknown) => {
      const problem = `Cannot save a backup of the current state on ${context.config.name}: ${errorMessage(error)}`;
      throw new BackupError("restoreFailed", `${problem}. Nothing was changed`);
    });
    const description = `the backup of ${new Date(backup.createdAtMs).toISOString()}`;
    context.log.info(`${caller} is restoring ${description}. The current state is saved as ${name}`);
    await apply(context, session, { backup, plan, caller, savedAs: name });
    context.log.info(`Restored ${description}`);
    return { ...plan.report, previousState: { machine: context.config.name, name } };
  } finally {
    await session.close();
  }
}

interface Restore {
  readonly backup: Backup;
  readonly plan: Plan;
  readonly caller: string;
  readonly savedAs: string;
}

async function apply(context: MemberContext, session: RestoreSession, { backup, plan, caller, savedAs }: Restore): Promise<void> {
  const restored: string[] = [];
  const step = async (part: string, changes: readonly RestoreChange[], work: () => Promise<unknown>): Promise<void> => {
    if (changes.length === 0) return;
    try {
      await session.checkLock();
      await work();
      restored.push(part);
    } catch (error) {
      const message = [
        `Failed to restore ${part}: ${errorMessage(error)}`,
        ...(restored.length > 0 ? [`Already restored: ${restored.join(" and ")}`] : []),
        `Run the command again to finish the restore. The previous state is saved on ${context.config.name} as ${savedAs}`,
      ].join(". ");
      context.log.error(message);
      throw new BackupError("restoreFailed", message);
    }
  };
  await step("Marathon's state", plan.marathon, () => session.restoreMarathon(backup.marathon));
  await step("the master's settings", plan.master.changes, async () => {
    for (const call of plan.master.calls)
      await context.master().call(JSON.parse(master.Call.toJsonText(call)) as Json<master.Call>);
  });
  await step("the users and teams", [...plan.users, ...plan.report.changes.filter(({ kind }) => kind === "team")], () =>
    context.store.change((state) => {
      const next = withRestoredAccess(state, backup.state, caller, Date.now());
      return ok({ ...next, users: next.users.map((user) => withoutRetiredPassword(context.keys, user)) });
    }),
  );
  // The restarts begin last, because the other steps need the leaders.
  const summary = `restore the backup of ${new Date(backup.createdAtMs).toISOString()}`;
  const change = { by: caller, atMs: Date.now(), summary, edits: plan.config.edits, leaders: [] };
  await step("the cluster's settings", plan.config.changes, () => context.store.change((state) => startRollout(state, change)));
}

/** Decodes an archive with this cluster's keys. @throws BackupError `invalidBackup` or `wrongCluster` */
export function openBackup(context: MemberContext, archive: Uint8Array): Promise<Backup> {
  return decodeArchive(archive, (summary) => {
    checkCluster(context, summary);
    return contentBox(context.keys);
  });
}

/** @throws BackupError unless this cluster has made the backup */
export function checkBackup(context: MemberContext, backup: Backup): void {
  checkCluster(context, backup);
  checkSignature(backup, context.keys, context.store.current.signsAllBackups === true);
}

function checkCluster({ store: { current } }: MemberContext, { state }: BackupSummary): void {
  if (state.clusterId === current.clusterId) return;
  throw new BackupError(
    "wrongCluster",
    `The backup is from another cluster (${state.name}, ID ${state.clusterId}); this is ${current.name}, ID ${current.clusterId}. To rebuild that cluster, run \`mesolite init --restore\` on a new machine`,
  );
}

async function planOf({ keys }: MemberContext, current: Snapshot, backup: Backup, caller: string): Promise<Plan> {
  const marathon = await marathonChanges(current.marathon, backup.marathon);
  const settings = masterPlan(current.master, backup.master);
  const restored = withRestoredAccess(current.state, backup.state, caller, current.createdAtMs);
  const users = userChanges(current.state, restored);
  const config = settingsPlan(reencrypted(keys, current.state), reencrypted(keys, backup.state));
  const notes = [...signatureWarnings(backup, keys), ...settings.notes, ...config.notes];
  if (marathon.some(({ kind, action }) => (kind === "app" || kind === "pod") && action !== "create"))
    notes.push("No persistent volume is destroyed. Volumes that lose their instance are retained; see `mesolite volumes`");
  notes.push(...keptValueNotes(current.marathon, backup.marathon));
  const deleted = await deletedVolumes(current.marathon, backup.marathon);
  // The time excludes the backups that the new, empty volumes will get.
  if (deleted.length > 0)
    notes.push(
      `THE DATA DOES NOT RETURN for ${oneLine(deleted.join(", "), 2_000)}, because it was deleted. If a volume backup exists, afterwards run \`mesolite volumes restore NAME --at ${new Date(current.createdAtMs).toISOString().slice(0, 19)}\``,
    );
  if (users.some(({ action }) => action === "create"))
    notes.push("Users that were removed return suspended. To let one in with its old password, run `mesolite user resume NAME`");
  const kept = [...userChanges(restored, backup.state), ...teamChanges(restored, backup.state)].filter(
    ({ action, id }) => action === "update" || id === caller,
  );
  if (kept.length > 0)
    notes.push(`These keep their current permissions: ${oneLine(kept.map(({ kind, id }) => `${kind} ${id}`).join(", "), 2_000)}`);
  const changes = [...marathon, ...settings.changes, ...users, ...teamChanges(current.state, restored), ...config.changes];
  const report = { createdAtMs: backup.createdAtMs, changes, notes, planId: await planIdOf(changes) };
  return { marathon, master: settings, users, config, report };
}

/** The details are left out, so that an app that is being scaled does not invalidate a confirmation. */
async function planIdOf(changes: readonly RestoreChange[]): Promise<string> {
  const hash = createHash("sha256");
  await forEachInSlices(changes, ({ action, kind, id }) => void hash.update(`${action} ${kind} ${id}\n`));
  return hash.digest("hex");
}

function userChanges(before: ClusterState, after: ClusterState): RestoreChange[] {
  const byName = ({ users }: ClusterState): Map<string, UserRecord> => new Map(users.map((user) => [user.name, user]));
  return compare("user", byName(before), byName(after), userText);
}

function userText(user: UserRecord): string {
  const { role, groups, runAs } = userOf(user);
  return [role, ...(groups.length > 0 ? ["in", ...groups] : []), ...(runAs.length > 0 ? ["as", ...runAs] : [])].join(" ");
}
