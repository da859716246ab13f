import { isSameJson, type NetworkMachine, parseRange, rangeContains, type Ipv4Range } from "@mesolite/base";

/** A task's address on the cluster network, and the IDs of its networks. */
export interface TaskNetwork {
  readonly address: string;
  readonly ids: readonly string[];
}

/** A task's address and networks, as its agent has reported them. */
export interface Claim extends TaskNetwork {
  /** Unique on the agent. */
  readonly taskKey: string;
}

export interface AgentClaims {
  readonly agentId: string;
  readonly ip: string;
  readonly claims: readonly Claim[];
}

interface AgentState {
  readonly ip: string;
  readonly claims: Map<string, Claim>;
  /** An `unconfirmed` agent may have reported changes that this machine has missed. */
  status: "registered" | "removed" | "unconfirmed";
}

/**
 * The containers of all machines, according to the master. Containers keep running while the master has no contact with their
 * agent, so they stay members until an agent of their machine registers, or the machine leaves the cluster.
 */
export class MemberTable {
  readonly #onChange: (address: string) => void;
  readonly #agents = new Map<string, AgentState>();
  /** The IDs of the agents at each address, so that a failover does not visit all agents for each one that returns. */
  readonly #machines = new Map<string, Record<"registered" | "absent", Set<string>>>();
  /** The addresses that `forgetReplacedAgents` has yet to check. */
  readonly #changedMachines = new Set<string>();
  /** The newest claim is last. The tasks of a pod share an address. */
  readonly #byAddress = new Map<string, readonly { readonly ip: string; readonly claim: Claim }[]>();
  #subnets = new Map<string, Ipv4Range | undefined>();
  #onlySubnet: Ipv4Range | undefined;

  constructor(onChange: (address: string) => void) {
    this.#onChange = onChange;
  }

  /**
   * Does not call `onChange`, although it can affect any address.
   * @param onlySubnet the subnet of all agents, in a cluster without a link
   */
  setMachines(machines: readonly NetworkMachine[], onlySubnet?: Ipv4Range): void {
    this.#subnets = new Map(machines.map(({ ip, subnet }) => [ip, parseRange(subnet)]));
    this.#onlySubnet = onlySubnet;
    for (const ip of this.#machines.keys()) this.#changedMachines.add(ip);
  }

  /** An agent is believed only about the subnet of its own machine. */
  networksAt(address: string): readonly string[] | undefined {
    return this.#byAddress.get(address)?.findLast(({ ip }) => {
      const subnet = this.#subnetOf(ip);
      return subnet !== undefined && rangeContains(subnet, address);
    })?.claim.ids;
  }

  addresses(): Iterable<string> {
    return this.#byAddress.keys();
  }

  hasRegisteredAgent(subnet: string): boolean {
    for (const { ip, status } of this.#agents.values())
      if (status === "registered" && this.#subnetOf(ip)?.text === subnet) return true;
    return false;
  }

  /** Returns the subnets whose members may be older than the rest of the table. */
  unconfirmedSubnets(): Set<string> {
    const subnets = new Set<string>();
    for (const { ip, status, claims } of this.#agents.values()) {
      const subnet = status === "unconfirmed" && claims.size > 0 ? this.#subnetOf(ip) : undefined;
      if (subnet) subnets.add(subnet.text);
    }
    return subnets;
  }

  /** Call it when a new subscription starts. */
  doubtAgents(): void {
    for (const [id, agent] of this.#agents) this.#setStatus(id, agent, "unconfirmed");
  }

  /** Replaces all claims of an agent. */
  setAgent({ agentId, ip, claims }: AgentClaims, status: "registered" | "unconfirmed"): void {
    if (this.#agents.get(agentId)?.ip !== ip) this.#forget(agentId);
    const agent = this.#agents.get(agentId) ?? { ip, claims: new Map<string, Claim>(), status };
    this.#setStatus(agentId, agent, status);
    this.#agents.set(agentId, agent);
    for (const claim of claims) this.setTask(agentId, claim.taskKey, claim);
    const listed = new Set(claims.map(({ taskKey }) => taskKey));
    for (const taskKey of agent.claims.keys()) if (!listed.has(taskKey)) this.setTask(agentId, taskKey, undefined);
  }

  removeAgent(agentId: string): void {
    const agent = this.#agents.get(agentId);
    if (agent?.status === "registered") this.#setStatus(agentId, agent, "removed");
  }

  /** Forgets the absent agents whose machine has another agent now, or has left the cluster. */
  forgetReplacedAgents(): void {
    for (const ip of this.#changedMachines) {
      const machine = this.#machines.get(ip);
      if (machine && (machine.registered.size > 0 || !this.#subnets.has(ip))) for (const id of machine.absent) this.#forget(id);
    }
    this.#changedMachines.clear();
  }

  setTask(agentId: string, taskKey: string, network: TaskNetwork | undefined): void {
    const agent = this.#agents.get(agentId);
    const before = agent?.claims.get(taskKey);
    const claim = network && { taskKey, address: network.address, ids: network.ids };
    if (!agent || isSameJson(before, claim)) return;
    if (before) {
      agent.claims.delete(taskKey);
      const others = this.#byAddress.get(before.address)?.filter((other) => other.claim !== before) ?? [];
      if (others.length > 0) this.#byAddress.set(before.address, others);
      else this.#byAddress.delete(before.address);
    }
    if (claim) {
      agent.claims.set(taskKey, claim);
      this.#byAddress.set(claim.address, [...(this.#byAddress.get(claim.address) ?? []), { ip: agent.ip, claim }]);
    }
    for (const changed of [before, claim]) if (changed) this.#onChange(changed.address);
  }

  *agents(): Generator<AgentClaims> {
    for (const [agentId, { ip, claims }] of this.#agents)
      if (claims.size > 0) yield { agentId, ip, claims: [...claims.values()] };
  }

  #subnetOf(ip: string): Ipv4Range | undefined {
    return this.#onlySubnet ?? this.#subnets.get(ip);
  }

  #setStatus(agentId: string, agent: AgentState, status: AgentState["status"]): void {
    agent.status = status;
    const machine = this.#machines.get(agent.ip) ?? { registered: new Set<string>(), absent: new Set<string>() };
    this.#machines.set(agent.ip, machine);
    this.#changedMachines.add(agent.ip);
    machine[status === "registered" ? "absent" : "registered"].delete(agentId);
    machine[status === "registered" ? "registered" : "absent"].add(agentId);
  }

  #forget(agentId: string): void {
    const agent = this.#agents.get(agentId);
    const machine = agent && this.#machines.get(agent.ip);
    if (!agent || !machine) return;
    for (const taskKey of agent.claims.keys()) this.setTask(agentId, taskKey, undefined);
    this.#agents.delete(agentId);
    machine.registered.delete(agentId);
    machine.absent.delete(agentId);
    if (machine.registered.size + machine.absent.size === 0) this.#machines.delete(agent.ip);
  }
}
