import { jobPriorityLabel } from "@mesolite/base";
import type { AgentRecord, HoldRecord, Master, MasterState, Preemption } from "@mesolite/master";
import { isPersistentVolume, isWithinRoles } from "@mesolite/resources";
import { Violation } from "../violation.ts";
import { amounts } from "./amounts.ts";

const reversalDelayMs = 600_000;

/** How long a guarantee may be unmet until the master preempts for it, and until the task has started. */
const maxWaitMs = { untilPreemption: 5_000, untilLaunch: 80_000 };

/** Checks preemptions and holds after each step of a master. */
export class FairSharing {
  readonly #checked = new WeakSet<Preemption | HoldRecord>();
  #expected: { readonly role: string; readonly victimRole: string } | undefined;
  /** By master state, since when the expected guarantee could have been met. */
  readonly #unmetSinceMs = new WeakMap<MasterState, number>();
  /** The last time at which a preemption was in progress, or a new leader was waiting for its agents. */
  #excusedAtMs = 0;

  /** From now on, a waiting task of `role` that is within its guarantee must start if tasks of `victimRole` can give way. */
  expectGuarantee(role: string, victimRole: string): void {
    this.#expected = { role, victimRole };
  }

  stepped(master: Pick<Master, "state" | "allocator">, nowMs: number): void {
    const { state } = master;
    const { preemptions, holds, holdsByAgent } = state.sharing;
    for (const preemption of preemptions.slice(preemptions.findLastIndex((one) => this.#checked.has(one)) + 1)) {
      this.#checked.add(preemption);
      checkPreemption(state, preemption);
    }
    for (const [agentId, hold] of holdsByAgent)
      if (!holds.has(hold)) fail(`agent ${agentId} is still held by a hold that has ended`);
    for (const hold of holds) {
      for (const agentId of hold.tasks.keys()) if (holdsByAgent.get(agentId) !== hold) fail(`agent ${agentId} has two holds`);
      if (!hold.offerIds || this.#checked.has(hold)) continue;
      this.#checked.add(hold);
      checkOffered(state, hold);
    }
    if (!this.#isGuaranteeUnmet(master)) return void this.#unmetSinceMs.delete(state);
    const sinceMs = this.#unmetSinceMs.get(state) ?? nowMs;
    this.#unmetSinceMs.set(state, sinceMs);
    const isInProgress = [...holds].some(
      (hold) => hold.request.role === this.#expected?.role && (hold.isPreempting || hold.offerIds),
    );
    if (isInProgress || state.recoveredAgents.size > 0) this.#excusedAtMs = nowMs;
    if (nowMs - sinceMs > maxWaitMs.untilLaunch || nowMs - Math.max(sinceMs, this.#excusedAtMs) > maxWaitMs.untilPreemption)
      fail(`the guarantee of role ${this.#expected?.role} has been unmet for too long`);
  }

  /** At quiescence nothing waits, so nothing may be held. */
  checkSettled({ sharing }: MasterState): void {
    for (const { request } of sharing.holds) fail(`resources are still held for role ${request.role} at quiescence`);
  }

  #isGuaranteeUnmet({ state, allocator }: Pick<Master, "state" | "allocator">): boolean {
    const { role, victimRole } = this.#expected ?? {};
    if (role === undefined || state.quotas.get(role)?.guarantees?.["cpus"] === undefined) return false;
    const requests = [...state.sharing.demands.values()].flatMap((demand) => demand.requests);
    const request = requests.find((one) => one.role === role && one.count > 0);
    if (!request) return false;
    const cpusOf = (holder: string | undefined, { used }: AgentRecord): number =>
      amounts(used.filter(({ allocation_info }) => allocation_info?.role === holder)).cpus;
    const hasVictims = (agent: AgentRecord): boolean =>
      cpusOf(victimRole, agent) >= (request.amounts.get("cpus") ?? 0) &&
      allocator.mayUseAgent(request.frameworkId, role, agent.id);
    const agents = [...state.agents.values()];
    return agents.every((agent) => cpusOf(role, agent) === 0) && agents.some(hasVictims);
  }
}

function checkPreemption(state: MasterState, { atMs, taskId, frameworkId, role, beneficiary, entitlement }: Preemption): void {
  const task = state.tasks.get(frameworkId)?.active.get(taskId);
  const what = `task ${taskId} of role ${role} was preempted`;
  if (!isWithinRoles(role, state.flags.preemptibleRoles)) fail(`${what}, but its role is not preemptible`);
  const isOwnJob =
    frameworkId === beneficiary.frameworkId && task?.definition.labels?.labels?.some(({ key }) => key === jobPriorityLabel);
  if (role === beneficiary.role && !isOwnJob) fail(`${what} for its own role`);
  if (task?.kill === undefined) fail(`${what}, but is not being killed`);
  if (task.resources.some(isPersistentVolume)) fail(`${what}, although it has a persistent volume`);
  const isReversal = state.sharing.preemptions.some(
    (other) => other.role === beneficiary.role && other.beneficiary.role === role && atMs - other.atMs < reversalDelayMs,
  );
  if (isReversal && role !== beneficiary.role && entitlement !== "guarantee")
    fail(`${what} for role ${beneficiary.role}, which it had recently preempted`);
}

/** The offers of a hold must be enough for all of its tasks, so that a gang can start as a whole. */
function checkOffered({ offers }: MasterState, { request, tasks, offerIds = [] }: HoldRecord): void {
  const made = offerIds.flatMap((id) => offers.get(id) ?? []);
  if (request.isGang && [...tasks.values()].reduce((sum, count) => sum + count, 0) < request.count)
    fail(`the hold for gang ${request.name} covers only some of its tasks`);
  for (const [agentId, count] of tasks) {
    const offered = amounts(made.filter((offer) => offer.agentId === agentId).flatMap(({ resources }) => resources));
    for (const name of ["cpus", "mem"] as const)
      if (offered[name] < count * (request.amounts.get(name) ?? 0))
        fail(
          `the offer of agent ${agentId} to role ${request.role} has too little ${name} for the ${count} tasks that were held`,
        );
  }
}

function fail(message: string): never {
  throw new Violation("sharing", message);
}
