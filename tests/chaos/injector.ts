// Injects the faults of a plan into a cluster, and restarts killed processes as a supervisor would.
import { setTimeout as sleep } from "node:timers/promises";
import type { ChaosCluster, Member } from "./cluster.ts";
import { faultPlan, type PlannedFault } from "./fault-plan.ts";
import { type ChaosEvent, eventsOf, type Role } from "./history.ts";

export interface InjectorParts {
  readonly cluster: ChaosCluster;
  readonly seed: number;
  readonly untilMs: number;
  readonly history: ChaosEvent[];
}

/** The limit across all roles. Each role has at most one faulty host at a time, so ZooKeeper keeps its quorum. */
const maxConcurrentFaults = 2;
const recoveryMs = 2_000;

/** Resolves when the time is up and every fault has been healed. */
export async function injectFaults(parts: InjectorParts): Promise<void> {
  const active = new Map<string, Promise<void>>();
  const plan = faultPlan(parts.seed, parts.cluster.sessionMs);
  for (;;) {
    const { value: planned } = plan.next();
    await sleep(planned.afterMs);
    const isAlone = affectsAllRoles(parts.cluster, planned);
    while (active.has(planned.role) || active.size >= (isAlone ? 1 : maxConcurrentFaults)) await Promise.race(active.values());
    if (Date.now() >= parts.untilMs) break;
    const done = injectFault(parts, planned).finally(() => active.delete(planned.role));
    active.set(planned.role, done);
    if (isAlone) await done;
  }
  await Promise.all(active.values());
}

/** Such a fault runs alone, because a second one could affect the same role on another host. */
function affectsAllRoles({ sharesHosts }: ChaosCluster, { fault }: PlannedFault): boolean {
  return sharesHosts && fault === "cut";
}

async function injectFault({ cluster, history }: InjectorParts, planned: PlannedFault): Promise<void> {
  const { role, fault } = planned;
  const leader = leaderOf(history, role);
  const all = cluster.members.filter((one) => one.role === role);
  const member = all.find(({ address }) => address === leader) ?? all[planned.pick % all.length];
  if (!member) return;
  const ipOf = ({ address }: Member): string | undefined => address.split(":")[0];
  const affected = affectsAllRoles(cluster, planned) ? cluster.members.filter((one) => ipOf(one) === ipOf(member)) : [member];
  const leaders = affected.filter((one) => one.address === leaderOf(history, one.role));
  const sinceMs = Date.now();
  for (const one of affected)
    history.push({ kind: "fault", role: one.role, fault, host: one.address, led: leaders.includes(one), atMs: sinceMs });
  await applyFault(member, planned);
  await Promise.all(affected.map((one) => waitForRecovery(history, one)));
  await Promise.all(leaders.map((one) => waitForFailover(history, one, sinceMs)));
  for (const one of affected) history.push({ kind: "healed", role: one.role, host: one.address, atMs: Date.now() });
}

/** Resolves when the fault has ended. The daemon may still be recovering. */
export async function applyFault(member: Member, { fault, durationMs }: PlannedFault): Promise<void> {
  begin(member, fault);
  await sleep(durationMs);
  finish(member, fault);
}

function begin(member: Member, fault: PlannedFault["fault"]): void {
  if (fault === "kill") member.signal("SIGKILL");
  else if (fault === "pause") member.signal("SIGSTOP");
  else member.setLink(false);
}

function finish(member: Member, fault: PlannedFault["fault"]): void {
  if (fault === "kill") member.start();
  else if (fault === "pause") member.signal("SIGCONT");
  else member.setLink(true);
}

/** The next fault for a role waits until the affected host has recovered. A ZooKeeper server must have rejoined the quorum. */
async function waitForRecovery(history: readonly ChaosEvent[], { role, address }: Member): Promise<void> {
  const sinceMs = Date.now();
  await sleep(recoveryMs);
  if (role !== "zookeeper") return;
  const serves = (): boolean =>
    eventsOf(history, "zookeeper").some(({ host, atMs }) => host === address && atMs > sinceMs + recoveryMs);
  while (!serves() && Date.now() < sinceMs + 30_000) await sleep(250);
}

/**
 * Waits for another host to take over. A restarted leader still holds the leadership through its old session, and the next fault
 * should hit its successor.
 */
async function waitForFailover(history: readonly ChaosEvent[], { role, address }: Member, sinceMs: number): Promise<void> {
  const serves = (): boolean =>
    eventsOf(history, "serves").some(({ group, host, atMs }) => group === role && host !== address && atMs > sinceMs);
  while (!serves() && Date.now() < sinceMs + 30_000) await sleep(250);
}

/** Returns the elected leader, but only if it is already serving requests. Agents and ZooKeeper servers have none. */
function leaderOf(history: readonly ChaosEvent[], group: Role): string | undefined {
  const elected = eventsOf(history, "leader").findLast((event) => event.group === group)?.host;
  const serving = eventsOf(history, "serves").findLast((event) => event.group === group)?.host;
  return elected === serving ? elected : undefined;
}
