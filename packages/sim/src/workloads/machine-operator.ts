import type { Random } from "@mesolite/base";
import type { AgentRecord, MasterState } from "@mesolite/master";
import type { AgentNode } from "../nodes/agent-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { Violation } from "../violation.ts";
import type { MasterOperator } from "./master-operator.ts";

interface MachineOperatorParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly agents: readonly AgentNode[];
  readonly operator: MasterOperator;
  readonly frameworks: readonly { readonly name: string; readonly inverseOffers: ReadonlySet<string> }[];
  /** Returns the leading master's state, or undefined if there is no leader. */
  readonly leading: () => MasterState | undefined;
}

/** The interval for polling the progress of drains. */
const pollIntervalMs = 10_000;

/** The delay before the final drain. It is long enough for the last requested app updates to finish. */
const finalDrainDelayMs = 100_000;

/**
 * An operator that drains machines for maintenance and decommissions some of them. It has its own random number generator, so
 * that seeds without this operator are unaffected by it.
 */
export class MachineOperator {
  readonly #parts: MachineOperatorParts;
  #isSettling = false;

  constructor(parts: MachineOperatorParts) {
    this.#parts = parts;
  }

  start(): void {
    const { queue, random } = this.#parts;
    queue.after(10_000 + random.int(100_000), () => {
      if (this.#isSettling) return;
      this.#act();
      this.start();
    });
  }

  /** Returns all machines to service, and drains the busiest one after Marathon has finished its updates; see `checkSettled`. */
  settle(): void {
    this.#isSettling = true;
    this.#parts.queue.after(finalDrainDelayMs, () => this.#drainBusiest());
    this.#finish();
  }

  #drainBusiest(): void {
    const tasksOn = (id: string): number =>
      [...(this.#parts.leading()?.tasksByAgent.get(id)?.values() ?? [])].reduce((sum, ids) => sum + ids.size, 0);
    const agents = this.#registered(({ deactivated }) => !deactivated);
    const [agent] = agents.sort((a, b) => tasksOn(b.id) - tasksOn(a.id));
    if (agent) this.#parts.operator.drain(agent.id, {});
  }

  /** Checks at quiescence that every drain has finished, and that every inverse offer was accepted, declined or rescinded. */
  checkSettled(): void {
    const open = this.#parts.frameworks.find(({ inverseOffers }) => inverseOffers.size > 0);
    if (open) throw new Violation("maintenance", `${open.name} holds an inverse offer, and no maintenance is scheduled`);
    const [agent] = this.#registered(({ drain }) => drain !== undefined);
    if (agent) throw new Violation("drain", `agent ${agent.id} is still ${agent.drain?.state} at quiescence`);
  }

  #act(): void {
    const { random, operator } = this.#parts;
    if (random.chance(0.4)) return this.#maintain();
    const agents = this.#registered(({ deactivated }) => !deactivated);
    const drained = this.#registered(({ drain }) => drain?.state === "DRAINED");
    if (drained.length > 0 && random.chance(0.6)) return operator.reactivate(random.pick(drained).id);
    if (agents.length < 3) return; // Keep enough agents to run the workload.
    const agent = random.pick(agents);
    if (random.chance(0.15)) return this.#decommission(agent);
    const max_grace_period = random.chance(0.5) ? { seconds: random.int(20) } : undefined;
    const mark_gone = random.chance(0.2);
    operator.drain(agent.id, { max_grace_period, mark_gone });
  }

  /** Updates the maintenance schedule, takes a machine down, or brings one back up. */
  #maintain(): void {
    const { random, operator, agents, queue, leading } = this.#parts;
    const machines = [...(leading()?.machines.values() ?? [])];
    const down = machines.filter(({ mode }) => mode === "DOWN").map(({ id }) => id);
    const draining = machines.filter(({ mode }) => mode === "DRAINING").map(({ id }) => id);
    if (down.length > 0) return operator.bringUp(random.pick(down));
    if (draining.length > 0 && random.chance(0.5)) return operator.takeDown(random.pick(draining));
    const names = random.shuffle(agents.map(({ hostname }) => hostname)).slice(0, random.int(3));
    const start = { nanoseconds: 1e6 * (queue.nowMs + random.int(600_000)) };
    operator.schedule({ windows: names.map((hostname) => ({ machine_ids: [{ hostname }], unavailability: { start } })) });
  }

  /**
   * Powers a machine off and marks its agent as gone. The machine later restarts and must register as a new agent, despite its
   * checkpointed state.
   */
  #decommission({ id, pid }: AgentRecord): void {
    const { queue, random, operator, agents } = this.#parts;
    const node = agents.find((one) => one.pid === pid);
    if (!node) return;
    node.reboot();
    queue.after(random.int(5_000), () => operator.markGone(id));
    queue.after(5_000 + random.int(60_000), () => node.start());
  }

  #finish(): void {
    const { queue, operator, leading } = this.#parts;
    queue.after(pollIntervalMs, () => {
      for (const agent of this.#registered(({ drain, connected }) => drain?.state === "DRAINED" && connected)) {
        this.#checkEmpty(agent);
        operator.reactivate(agent.id);
      }
      const machines = [...(leading()?.machines.values() ?? [])];
      const down = machines.filter(({ mode }) => mode === "DOWN");
      for (const { id } of down) operator.bringUp(id);
      if (machines.length > 0 && down.length === 0) operator.schedule({});
      this.#finish();
    });
  }

  #checkEmpty({ id, pid }: AgentRecord): void {
    const frameworks = this.#parts.leading()?.frameworks;
    const tasks = this.#parts.agents.find((node) => node.pid === pid)?.host.tasks() ?? [];
    // Ignore tasks of removed frameworks: they have a grace period that the master does not track.
    const left = tasks.find(({ frameworkId }) => frameworks?.has(frameworkId));
    if (left) throw new Violation("drain", `agent ${id} is drained, but runs task ${left.taskId}`);
  }

  #registered(isWanted: (agent: AgentRecord) => boolean): AgentRecord[] {
    return [...(this.#parts.leading()?.agents.values() ?? [])].filter(isWanted);
  }
}

/** Checks after every master event that a drained agent has no tasks, and that a drained or draining agent has no offers. */
export function checkDrains({ agents, tasksByAgent, offersByAgent }: MasterState): void {
  for (const { id, drain } of agents.values()) {
    if (!drain) continue;
    if (offersByAgent.has(id)) throw new Violation("drain", `agent ${id} is ${drain.state}, but has offers`);
    if (drain.state === "DRAINED" && tasksByAgent.has(id)) throw new Violation("drain", `agent ${id} is drained, but has tasks`);
  }
}

/** Checks after every master event that a disconnected agent has only tasks of frameworks that use checkpointing. */
export function checkUncheckpointed({ agents, frameworks, tasksByAgent }: MasterState): void {
  for (const { id, connected } of agents.values()) {
    for (const frameworkId of (connected ? undefined : tasksByAgent.get(id)?.keys()) ?? []) {
      const framework = frameworks.get(frameworkId);
      if (framework && !framework.info.checkpoint)
        throw new Violation(
          "checkpointing",
          `the disconnected agent ${id} has tasks of ${frameworkId}, which does not use checkpointing`,
        );
    }
  }
}

/**
 * Checks after every master event that each inverse offer is for an active framework, and for an active agent with scheduled
 * maintenance.
 */
export function checkInverseOffers({ inverseOffers, agents, frameworks }: MasterState): void {
  for (const { id, agent_id, framework_id } of inverseOffers.values()) {
    const agent = agents.get(agent_id?.value ?? "");
    const isMeant = agent?.unavailability !== undefined && agent.connected && !agent.deactivated;
    if (!isMeant)
      throw new Violation(
        "maintenance",
        `inverse offer ${id.value} is for agent ${agent_id?.value}, which is inactive or has no scheduled maintenance`,
      );
    if (frameworks.get(framework_id.value)?.phase !== "active")
      throw new Violation("maintenance", `inverse offer ${id.value} is for framework ${framework_id.value}, which is not active`);
  }
}
