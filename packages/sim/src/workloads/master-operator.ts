import type { Random } from "@mesolite/base";
import type { MasterState } from "@mesolite/master";
import type { MachineID, maintenance, master } from "@mesolite/wire";
import { AcknowledgedWrites, type Contents } from "../invariants/acknowledged-writes.ts";
import type { MasterNode } from "../nodes/master-node.ts";

/**
 * A simulated operator that uses the master's operator API to set role quotas and weights, and to take machines out of service
 * temporarily.
 */
export class MasterOperator {
  /** Requests that were accepted, by kind. */
  readonly counts = {
    limit: 0,
    unlimit: 0,
    weight: 0,
    deactivate: 0,
    reactivate: 0,
    tearDown: 0,
    drain: 0,
    markGone: 0,
    storedDrain: 0,
    schedule: 0,
    takeDown: 0,
    bringUp: 0,
  };
  readonly writes = new AcknowledgedWrites("the master");
  readonly #leader: () => MasterNode;
  readonly #random: Random;
  readonly #roles: readonly string[];
  readonly #isStrict: boolean;

  /**
   * @param roles the roles of the batch frameworks. In 40 % of the runs, chosen at random, the operator never sets quota limits
   * for these roles
   */
  constructor(leader: () => MasterNode, random: Random, roles: readonly string[]) {
    this.#leader = leader;
    this.#random = random;
    this.#roles = roles;
    this.#isStrict = random.chance(0.6);
  }

  act(): void {
    const random = this.#random;
    const role = random.pick(this.#roles);
    switch (random.int(7)) {
      case 0:
      case 1:
        return this.#isStrict ? this.#limit(role) : this.#weigh(role);
      case 2:
        return this.#unlimit(role);
      case 3:
        return this.#weigh(role);
      case 4:
        return this.#tearDown(role);
      case 5:
        return this.#activate("DEACTIVATE_AGENT");
      default:
        return this.#activate("REACTIVATE_AGENT");
    }
  }

  /** Tears down disconnected frameworks. */
  endAbsent(): void {
    for (const { info, phase } of this.#leader().master?.state.frameworks.values() ?? [])
      if (phase === "disconnected") this.#tearDown(info.name);
  }

  /** Reactivates every agent, including those that have not yet reregistered with a new master. */
  settle(): void {
    const awaited = [...(this.#leader().master?.state.recoveredAgents.values() ?? [])].filter(({ deactivated }) => deactivated);
    for (const id of [...this.#agentIds((deactivated) => deactivated), ...awaited.map((agent) => agent.id)]) this.reactivate(id);
  }

  /** Called when the master has recovered from its store. */
  recovered(state: MasterState): void {
    this.stepped(state);
    this.writes.checkRecovered(contentsOf(state));
  }

  /**
   * Called after every master event. Once an agent has left the registry, the store no longer has to contain its deactivation
   * mark. An agent leaves the registry when a new agent replaces it at its address, or when it is pruned from the unreachable
   * list. `RegistryWrites` checks that such removals are allowed.
   */
  stepped({ agents, recoveredAgents, unreachableAgents }: MasterState): void {
    const isThere = (id: string): boolean => agents.has(id) || recoveredAgents.has(id) || unreachableAgents.has(id);
    this.writes.markUncertain((key) => key.startsWith(markPrefix) && !isThere(key.slice(markPrefix.length)));
  }

  #limit(role: string): void {
    const random = this.#random;
    const limits = {
      cpus: { value: 1 + random.int(3) },
      ...(random.chance(0.5) && { mem: { value: 128 + 64 * random.int(4) } }),
    };
    // Use `force`, so that limits below the role's current allocation are accepted.
    const update_quota = { quota_configs: [{ role, limits }], force: true };
    this.#request("limit", `quota ${role}`, { type: "UPDATE_QUOTA", update_quota });
  }

  /** Replaces the role's quota with a guarantee, or removes it if `cpus` is 0. */
  guarantee(role: string, cpus: number): void {
    if (cpus === 0) return this.#unlimit(role);
    const update_quota = { quota_configs: [{ role, guarantees: { cpus: { value: cpus } } }], force: true };
    this.#request("limit", `quota ${role}`, { type: "UPDATE_QUOTA", update_quota });
  }

  #unlimit(role: string): void {
    this.#request("unlimit", `quota ${role}`, { type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role }] } });
  }

  #weigh(role: string): void {
    const weight_infos = [{ role, weight: 1 + this.#random.int(3) }];
    this.#request("weight", `weight ${role}`, { type: "UPDATE_WEIGHTS", update_weights: { weight_infos } });
  }

  #activate(type: "DEACTIVATE_AGENT" | "REACTIVATE_AGENT"): void {
    const ids = this.#agentIds((deactivated) => deactivated === (type === "REACTIVATE_AGENT"));
    if (ids.length === 0) return;
    const id = this.#random.pick(ids);
    if (type === "REACTIVATE_AGENT") return this.reactivate(id);
    this.#request("deactivate", `${markPrefix}${id}`, { type, deactivate_agent: { agent_id: { value: id } } });
  }

  reactivate(id: string): void {
    const call: master.Call = { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: { value: id } } };
    this.#request("reactivate", `${markPrefix}${id}`, call);
  }

  /** Tears down a framework, unless its script does not expect a teardown; see `FrameworkBehavior`. */
  #tearDown(role: string): void {
    const framework = [...(this.#leader().master?.state.frameworks.values() ?? [])].find(({ info }) => info.name === role);
    if (!framework || (framework.info.failover_timeout ?? 0) >= 3600) return;
    this.#request("tearDown", `framework ${framework.id}`, {
      type: "TEARDOWN",
      teardown: { framework_id: { value: framework.id } },
    });
  }

  #agentIds(matches: (deactivated: boolean) => boolean): string[] {
    const state = this.#leader().master?.state;
    const known = [...(state?.agents.values() ?? []), ...(state?.unreachableAgents.values() ?? [])];
    return known.filter((agent) => matches(agent.deactivated)).map(({ id }) => id);
  }

  /** Drains an agent. It stays deactivated until it is reactivated, or permanently with `mark_gone`. */
  drain(id: string, options: Omit<master.Call_DrainAgent, "agent_id">): void {
    this.#request("drain", `${markPrefix}${id}`, { type: "DRAIN_AGENT", drain_agent: { agent_id: { value: id }, ...options } });
  }

  markGone(id: string): void {
    this.#request("markGone", `${markPrefix}${id}`, { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value: id } } });
  }

  /** The state of the master that receives the calls, or undefined if it does not lead. */
  get state(): MasterState | undefined {
    return this.#leader().master?.state;
  }

  /** Sends a call on behalf of Marathon. It changes the same records as the operator's own calls, so it is tracked with them. */
  relay(id: string, call: master.Call, onResponse: (status: number | undefined) => void): void {
    const kind = call.deactivate_agent ? "deactivate" : call.reactivate_agent ? "reactivate" : "storedDrain";
    this.#request(kind, `${markPrefix}${id}`, call, onResponse);
  }

  /** Replaces the maintenance schedule. */
  schedule(schedule: maintenance.Schedule): void {
    this.#request("schedule", scheduleKey, { type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule } });
  }

  takeDown(machine: MachineID): void {
    this.#request("takeDown", scheduleKey, { type: "START_MAINTENANCE", start_maintenance: { machines: [machine] } });
  }

  bringUp(machine: MachineID): void {
    this.#request("bringUp", scheduleKey, { type: "STOP_MAINTENANCE", stop_maintenance: { machines: [machine] } });
  }

  #request(
    kind: keyof MasterOperator["counts"],
    key: string,
    call: master.Call,
    onResponse?: (status: number | undefined) => void,
  ): void {
    const node = this.#leader();
    if (node.master) this.writes.asked(key);
    node.request(call, (status) => {
      const { master } = node;
      onResponse?.(status);
      if (status === 503) return this.writes.rejected(key);
      if (status === undefined || !master) return;
      if (status === 200) this.counts[kind]++;
      this.writes.answered(key, contentsOf(master.state));
    });
  }
}

/** The key prefix of an agent's deactivation mark, followed by the agent ID. */
const markPrefix = "deactivated ";

const scheduleKey = "schedule";

/** Returns the state that the operator's writes affect. */
function contentsOf(state: MasterState): Contents {
  const contents = new Map<string, string>();
  for (const [role, quota] of state.quotas) contents.set(`quota ${role}`, JSON.stringify([quota.limits, quota.guarantees]));
  if (state.machines.size > 0) contents.set(scheduleKey, JSON.stringify([...state.machines.values()]));
  for (const [role, weight] of state.weights) contents.set(`weight ${role}`, String(weight));
  for (const agents of [state.agents, state.recoveredAgents, state.unreachableAgents])
    for (const { id, deactivated } of agents.values()) if (deactivated) contents.set(`${markPrefix}${id}`, "true");
  return contents;
}
