import type { Random } from "@mesolite/base";
import type { MarathonEffect, MarathonEvent } from "@mesolite/marathon";
import type { MasterState } from "@mesolite/master";
import { checkDrainCall } from "../invariants/drains.ts";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MasterOperator } from "./master-operator.ts";

type AgentChecked = Extract<MarathonEvent, { kind: "agentChecked" }>;

/** The maximum number of agents that are evacuated at the same time. */
const maxEvacuations = 2;
const checkTimeoutMs = 5_000;

/** An operator that starts, forces and cancels evacuations and drains of the agents that run Marathon's instances. */
export class EvacuationOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  readonly #master: MasterOperator;
  /** The agents for which Marathon has called the master. */
  readonly #drained = new Set<string>();
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined, master: MasterOperator) {
    this.#master = master;
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#actLater();
  }

  /** From now on, the operator only deletes evacuations, including those that a restored backup brings back. */
  settle(): void {
    this.#isSettling = true;
    this.#act();
  }

  /** Performs Marathon's `checkAgent` effect. Requests are delayed, and some responses are lost. */
  checkAgent(
    { agentId, checkId, call }: Extract<MarathonEffect, { kind: "checkAgent" }>,
    respond: (event: AgentChecked) => void,
  ): void {
    const [queue, random, state] = [this.#queue, this.#random, this.#leader()?.marathon?.state];
    if (call && state) checkDrainCall(state, agentId, checkId, call);
    if (call) this.#drained.add(agentId);
    let isOpen = true;
    const finish = (result: Partial<AgentChecked>): void => {
      if (isOpen) respond({ kind: "agentChecked", agentId, checkId, ...result });
      isOpen = false;
    };
    const later = (action: () => void): void => void (random.chance(0.02) || queue.after(1 + random.int(100), action));
    const lookUp = (response?: AgentChecked["response"]): void => {
      const master = this.#master.state;
      const agent = master && conditionOf(master, agentId);
      if (agent) later(() => finish({ response, agent }));
    };
    queue.after(checkTimeoutMs, () => finish({ error: "no response" }));
    later(() => {
      if (!call) return lookUp();
      this.#master.relay(agentId, call, (status) => status && later(() => lookUp({ type: call.type, status, text: "" })));
    });
  }

  #drainOptions(): object {
    const random = this.#random;
    const active = [...(this.#master.state?.agents.values() ?? [])].filter(({ deactivated }) => !deactivated);
    if (active.length < 3 || random.chance(0.3)) return {}; // Keep enough agents to run the workload.
    return {
      lastStep: random.pick(["evacuate", "drain", "drain", "drain", "markGone"]),
      moveVolumes: random.chance(0.5),
      ...(random.chance(0.4) && { timeoutSeconds: random.int(20), forceAfterTimeout: true }),
    };
  }

  /** Returns the agents of finished drains to service. */
  #reactivate(isEvacuated: (agentId: string) => boolean): void {
    for (const id of this.#drained) {
      const agent = this.#master.state?.agents.get(id);
      if (agent?.deactivated && agent.drain?.state !== "DRAINING" && !isEvacuated(id)) this.#master.reactivate(id);
    }
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(40_000), () => {
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const leader = this.#leader();
    const state = leader?.marathon?.state;
    if (!leader || !state) return;
    const random = this.#random;
    const active = [...state.evacuations.keys()];
    const send = (method: string, agentId: string, body?: unknown): void =>
      leader.request({
        method,
        path: `/v2/evacuations/${agentId}`,
        body,
        query: method === "DELETE" ? { reactivate: ["true"] } : {},
      });
    this.#reactivate((agentId) => state.evacuations.has(agentId));
    if (this.#isSettling) return active.forEach((agentId) => send("DELETE", agentId));
    if (active.length >= maxEvacuations || (active.length > 0 && random.chance(0.6)))
      return random.chance(0.15) ? send("PUT", random.pick(active), { force: true }) : send("DELETE", random.pick(active));
    const used = [...state.instances.all()].flatMap(({ agent }) => agent?.agentId ?? []);
    if (used.length > 0) send("PUT", random.pick(used), { jobTimeoutSeconds: random.int(60), ...this.#drainOptions() });
  }
}

function conditionOf({ agents, recoveredAgents }: MasterState, id: string): AgentChecked["agent"] {
  const agent = agents.get(id);
  if (!agent) return { state: recoveredAgents.has(id) ? "recovered" : "absent", isMissing: true };
  const isMissing = agent.missingSinceMs !== undefined;
  if (agent.drain) return { state: agent.drain.state === "DRAINED" ? "drained" : "draining", isMissing };
  return { state: agent.deactivated ? "deactivated" : "active", isMissing };
}
