import { Random } from "../../packages/base/src/index.ts";
import type { MarathonConfig } from "../../packages/marathon/src/index.ts";
import type { MasterFlags } from "../../packages/master/src/index.ts";
import { newGroup } from "../../packages/sim/src/coordinator/contender.ts";
import { SimEnsemble } from "../../packages/sim/src/coordinator/sim-ensemble.ts";
import { reservationsAt } from "../../packages/sim/src/invariants/resident-data.ts";
import { AgentNode } from "../../packages/sim/src/nodes/agent-node.ts";
import { ElectedMasters } from "../../packages/sim/src/nodes/elected-masters.ts";
import { KnownLeaders } from "../../packages/sim/src/nodes/known-leaders.ts";
import { MarathonBackups } from "../../packages/sim/src/nodes/marathon-backups.ts";
import { MarathonNode } from "../../packages/sim/src/nodes/marathon-node.ts";
import { MasterNode } from "../../packages/sim/src/nodes/master-node.ts";
import { EventQueue } from "../../packages/sim/src/platform/event-queue.ts";
import { SimulatedNetwork } from "../../packages/sim/src/platform/simulated-network.ts";
import { Slowness } from "../../packages/sim/src/platform/slowness.ts";

const sessionTimeoutMs = 10_000;
const indexes = [0, 1, 2];
const ignore = (): void => {};

/** Three masters, Marathons and agents from the simulator, without its random operators and faults. Agents authenticate. */
export class VirtualCluster {
  readonly queue = new EventQueue(Date.UTC(2026, 0, 1));
  readonly ensemble = new SimEnsemble(this.queue, sessionTimeoutMs);
  readonly network: SimulatedNetwork;
  readonly masters: readonly MasterNode[];
  readonly marathons: readonly MarathonNode[];
  readonly agents: readonly AgentNode[];

  constructor(seed: number, masterFlags: MasterFlags, config: Partial<MarathonConfig>) {
    const { queue, ensemble } = this;
    const random = new Random(seed);
    const network = (this.network = new SimulatedNetwork(queue, random));
    const slowness = new Slowness(random);
    slowness.end();
    const groupOf = (name: string) => newGroup(name, ensemble, { reset: 0, resets: 0 }, () => ({ there: false, back: false }));
    const [masterGroup, marathonGroup] = [groupOf("masters"), groupOf("marathons")];
    // With a clock rate, an agent takes up to 5 s to learn of a new leader.
    const common = {
      queue,
      random,
      network,
      slowness,
      clockRate: 1,
      note: ignore,
      observe: ignore,
      before: ignore,
      acts: ignore,
    };
    const flags = { ...masterFlags, mustAuthenticate: { agents: true, frameworks: false }, authenticationTimeoutMs: 15_000 };
    this.masters = indexes.map((index) => new MasterNode({ ...common, index, group: masterGroup, flags, received: ignore }));
    const leaders = new KnownLeaders({ masters: this.masters, group: masterGroup, queue, random });
    const streams = new ElectedMasters(this.masters, (client) => leaders.knownTo(client), random);
    this.agents = indexes.map((index) => {
      const resources = "cpus:4;mem:2048;disk:1000;ports:[31000-32000]";
      const leader = (): string | undefined => leaders.knownTo(agent)?.pid;
      const agent: AgentNode = new AgentNode({ ...common, index, resources, authenticates: true, leader, acknowledged: ignore });
      leaders.follow(agent, agent.address, () => agent.leaderChanged());
      return agent;
    });
    this.marathons = indexes.map((index) => {
      const marathon = new MarathonNode({
        ...common,
        index,
        group: marathonGroup,
        streams,
        config,
        backups: new MarathonBackups(ignore),
        isListening: () => true,
        listReservations: () => reservationsAt(this.leadingMaster?.master?.state),
        rolledBack: ignore,
        deploying: ignore,
        jobEventPublished: ignore,
        acknowledged: ignore,
      });
      leaders.follow(marathon, marathon.process.name, () => streams.leaderChanged(marathon));
      return marathon;
    });
    for (const daemon of [...this.masters, ...this.agents, ...this.marathons]) daemon.start();
  }

  get leadingMaster(): MasterNode | undefined {
    return this.masters.find(({ contender }) => contender?.leads);
  }

  get leadingMarathon(): MarathonNode | undefined {
    return this.marathons.find(({ contender }) => contender?.leads);
  }

  run(ms: number): void {
    const untilMs = this.queue.nowMs + ms;
    while (this.queue.runNext(untilMs));
  }
}
