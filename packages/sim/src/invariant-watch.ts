import type { MarathonEvent, MarathonState } from "@mesolite/marathon";
import type { Master, MasterEvent } from "@mesolite/master";
import type { Resources } from "@mesolite/resources";
import type { TaskID } from "@mesolite/wire";
import { AcknowledgedTerminalUpdates } from "./invariants/acknowledged-writes.ts";
import type { Amounts } from "./invariants/amounts.ts";
import { AnnouncedDeployments } from "./invariants/announced-deployments.ts";
import { checkOnePerAgent } from "./invariants/covered-agents.ts";
import { SafeEvacuations } from "./invariants/evacuations.ts";
import { ExtendedTimeouts } from "./invariants/extended-timeouts.ts";
import { KeptHostData } from "./invariants/kept-host-data.ts";
import { SafeMoves } from "./invariants/safe-moves.ts";
import { checkExecutors } from "./invariants/executor-invariants.ts";
import { checkReservations, isHeldAgain } from "./invariants/kept-volumes.ts";
import type { RunningTask } from "./containers/scripted-host.ts";
import { checkOfferBans } from "./invariants/offer-bans.ts";
import { OperationHistory } from "./invariants/operation-history.ts";
import { checkExclusiveClaims } from "./invariants/exclusive-claims.ts";
import { checkExclusiveGpus, checkGpuAssignments } from "./invariants/exclusive-gpus.ts";
import { checkOverCapacity, liveTaskIds, taskIds } from "./invariants/over-capacity.ts";
import { OverbookedAgents } from "./invariants/overbooked-agents.ts";
import { OverdueDeployments } from "./invariants/overdue-deployments.ts";
import { RecordedHistory } from "./invariants/recorded-history.ts";
import { RegistryWrites } from "./invariants/registry-writes.ts";
import { AwaitedAgents } from "./invariants/awaited-agents.ts";
import { PausedRemovals } from "./invariants/removal-pause.ts";
import { RestartingAgents } from "./invariants/restarting-agents.ts";
import { SafeAutoscaling } from "./invariants/safe-autoscaling.ts";
import { checkRevocableOffers } from "./invariants/revocable-resources.ts";
import { checkRoleLimits } from "./invariants/role-limits.ts";
import { AutomaticRollbacks, PausedCanaries } from "./invariants/rollout-invariants.ts";
import { checkStoredTotals } from "./invariants/stored-totals.ts";
import { StoredUpdates } from "./invariants/stored-updates.ts";
import { checkMachine, checkOnce, checkResources, type Free, UpdateHistory } from "./invariants/tasks-and-resources.ts";
import type { AgentNode } from "./nodes/agent-node.ts";
import type { MarathonNode } from "./nodes/marathon-node.ts";
import type { MasterNode } from "./nodes/master-node.ts";
import { checkDrains, checkUncheckpointed, checkInverseOffers } from "./workloads/machine-operator.ts";
import type { Operators } from "./workloads/operators.ts";

const nothing: Resources = [];

/**
 * Checks the invariants each time a simulated daemon has handled an event, and keeps the history that the checks need. Its
 * methods throw a Violation when an invariant is broken.
 */
export class InvariantWatch {
  readonly history = new UpdateHistory();
  readonly stored = new StoredUpdates();
  readonly autoscaling = new SafeAutoscaling();
  readonly operations = new OperationHistory();
  readonly #offerIds = new Map<MasterNode, ReadonlySet<string>>();
  readonly #removed = new Map<MasterNode, ReadonlySet<string>>();
  readonly #removedFrameworks = new Set<string>();
  readonly #marathonTaskIds = new Map<MarathonNode, ReadonlySet<string>>();
  #ends = new AcknowledgedTerminalUpdates();
  #deployments = new AnnouncedDeployments();
  #appHistory = new RecordedHistory();
  readonly #canaries = new PausedCanaries();
  readonly #rollbacks = new AutomaticRollbacks();
  readonly #evacuations = new SafeEvacuations();
  readonly #hostData = new KeptHostData();
  readonly #moves = new SafeMoves();
  #leaderTaskIds: ReadonlySet<string> = new Set();
  readonly #launchedTaskIds = new Set<string>();
  readonly #expiries = new Map<string, number>();
  readonly #overdue = new Map<MarathonNode, OverdueDeployments>();
  readonly #registry = new RegistryWrites();
  readonly #awaitedAgents = new AwaitedAgents();
  readonly #restartingAgents = new RestartingAgents();
  readonly #extendedTimeouts = new ExtendedTimeouts();
  readonly #pausedRemovals = new PausedRemovals();
  readonly #overbooked = new OverbookedAgents();
  /**
   * The agents that are exempt from the resource accounting check, keyed by master state. An agent becomes exempt when its
   * accounting is wrong for a known reason. It stays exempt until its accounting is correct again.
   */
  readonly #exempt = new WeakMap<object, ReadonlySet<string>>();

  /** @param total the machine's total resources */
  agentStepped(node: AgentNode, total: Amounts, all: readonly AgentNode[]): void {
    const held = node.host.busy().filter(({ frameworkId }) => !this.#removedFrameworks.has(frameworkId));
    checkMachine(node.process.name, total, held);
    if (node.agent) checkExecutors(node.process.name, node.agent.state);
    if (total.gpus > 0) {
      const access = node.host.gpuAccess();
      checkExclusiveGpus(node.process.name, access);
      if (node.agent) checkGpuAssignments(node.process.name, node.agent.state, access);
    }
    this.history.checkGone(node.host.tasks());
    // After a restore, Marathon may launch an instance under the ID of a task that still runs on a disconnected agent.
    const distinct = (task: RunningTask, name: string): RunningTask =>
      this.history.isReusable(task.taskId) ? { ...task, taskId: `${task.taskId} on ${name}` } : task;
    const machines = all.map(({ hostname: name, host }) => ({ name, alive: host.tasks().map((task) => distinct(task, name)) }));
    checkOnce(machines, this.#removedFrameworks);
  }

  /** Called before a master performs an externally visible effect. */
  masterActs({ contender, master }: MasterNode): void {
    contender?.checkLeads();
    if (master) this.#registry.acted(master.state);
  }

  masterStepped(node: MasterNode, master: Master, event: MasterEvent["kind"], operators: Operators): void {
    if (event === "started") {
      operators.master.recovered(master.state);
      this.#registry.recovered(master.state);
    } else {
      this.#registry.stepped(master.state);
      operators.master.stepped(master.state);
    }
    this.#noteRemovals(node, master.state);
    this.#awaitedAgents.stepped(master.state);
    this.#restartingAgents.stepped(master.state, event);
    this.#extendedTimeouts.stepped(master.state, event, node.process.nowMs);
    this.#pausedRemovals.stepped(master.state, event);
    const freeOn = (agentId: string): Free => ({
      scalars: master.allocator.freeOn(agentId) ?? new Map(),
      others: master.allocator.freeExtrasOn(agentId) ?? nothing,
    });
    const overbooked = this.#overbooked.after(master.state, this.#removedFrameworks);
    const isHeldTwice = (agentId: string): boolean => {
      const agent = master.state.agents.get(agentId);
      return agent !== undefined && isHeldAgain(agent);
    };
    const before = this.#exempt.get(master.state);
    const isSpared = (agentId: string): boolean =>
      before?.has(agentId) === true || overbooked.has(agentId) || isHeldTwice(agentId);
    this.#exempt.set(master.state, checkResources(master.state, freeOn, isSpared));
    checkRevocableOffers(master.state.agents.values());
    checkReservations(master.state);
    checkDrains(master.state);
    checkUncheckpointed(master.state);
    checkInverseOffers(master.state);
    const known = this.#offerIds.get(node) ?? new Set();
    checkRoleLimits(master.state, known);
    checkOfferBans(master.state, known);
    checkStoredTotals(master.state);
    this.#offerIds.set(node, new Set(master.state.offers.keys()));
  }

  marathonStepped(
    node: MarathonNode,
    state: MarathonState,
    { event, nowMs }: { readonly event: MarathonEvent; readonly nowMs: number },
    operators: Operators,
  ): void {
    if (event.kind === "started") {
      operators.marathon.recovered(state);
      this.#ends.checkRecovered(liveTaskIds(state));
      this.#deployments.checkRecovered(event.recovered);
      this.#appHistory.checkRecovered(state);
    } else checkOverCapacity(state, this.#marathonTaskIds.get(node) ?? new Set());
    for (const { id, atMs } of state.projects.expiries.all()) this.#expiries.set(id, atMs);
    for (const [id, atMs] of this.#expiries) {
      if (state.projects.expiries.get(id)) continue;
      // A project that is due is removed without a request, and a crash may undo that. All other apps must stay as they are.
      const isDue = atMs <= node.process.nowMs + state.jobs.cron.aheadMs;
      if (isDue) operators.marathon.writes.markUncertain((key) => key.startsWith(`${id}/`));
      this.#expiries.delete(id);
    }
    checkOnePerAgent(state);
    checkExclusiveClaims(state);
    this.#deployments.stepped(state);
    this.#marathonTaskIds.set(node, taskIds(state));
    const overdue = this.#overdue.get(node) ?? new OverdueDeployments();
    this.#overdue.set(node, overdue);
    overdue.stepped(state, nowMs);
  }

  /**
   * Called after the leading Marathon has handled an event. A Marathon that has lost leadership may still handle events, but they
   * have no effect.
   */
  leaderStepped(state: MarathonState, event: MarathonEvent): void {
    const ids = taskIds(state);
    this.#canaries.stepped(state, event, event.kind === "started" ? ids : this.#leaderTaskIds);
    this.#evacuations.stepped(state, event, event.kind === "started" ? ids : this.#leaderTaskIds);
    this.#hostData.stepped(state, event, event.kind === "started" ? ids : this.#leaderTaskIds);
    this.#rollbacks.stepped(state, event);
    if (event.kind === "started") this.#moves.reset();
    this.#moves.stepped(state);
    this.#leaderTaskIds = ids;
    for (const id of liveTaskIds(state)) this.#launchedTaskIds.add(id);
  }

  /**
   * Called when an operator has restored a backup, which intentionally undoes acknowledged writes. Task IDs may be reused
   * afterwards.
   */
  restored(): void {
    this.#ends = new AcknowledgedTerminalUpdates();
    this.#deployments = new AnnouncedDeployments();
    this.#appHistory = new RecordedHistory();
    this.#canaries.restored();
    this.history.mayBeReused(this.#launchedTaskIds);
  }

  /** Called when Marathon announces to event subscribers that a deployment is in progress. */
  deploying({ marathon }: MarathonNode, id: string): void {
    if (marathon) this.#deployments.announced(id, marathon.state);
  }

  /** Called when Marathon acknowledges a status update. */
  acknowledged({ marathon }: MarathonNode, taskId: TaskID, uuid: Uint8Array): void {
    if (marathon) this.#appHistory.acknowledged(marathon.state, taskId.value);
    const state = this.history.endOf(uuid);
    if (state !== undefined && !this.history.isReusable(taskId.value)) this.#ends.acknowledged(taskId.value, state);
  }

  /** Checks at quiescence that the updates that agents have stored were delivered; see `StoredUpdates`. */
  checkStored(isAway: (frameworkId: string) => boolean): void {
    this.stored.checkDelivered(
      (status) => this.history.wasReceived(status) || this.history.isSilent(status),
      (frameworkId) => isAway(frameworkId) || this.wasRemoved(frameworkId),
    );
  }

  /** Returns whether any master has ever removed the framework. */
  wasRemoved(frameworkId: string): boolean {
    return this.#removedFrameworks.has(frameworkId);
  }

  #noteRemovals(node: MasterNode, { completedFrameworks }: Master["state"]): void {
    const known = this.#removed.get(node);
    if (known?.size === completedFrameworks.size) return;
    for (const id of completedFrameworks.keys()) {
      if (known?.has(id)) continue;
      this.history.removed(id);
      this.#removedFrameworks.add(id);
    }
    this.#removed.set(node, new Set(completedFrameworks.keys()));
  }
}
