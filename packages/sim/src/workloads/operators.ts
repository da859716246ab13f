import { Random } from "@mesolite/base";
import type { MasterState } from "@mesolite/master";
import type { AgentNode } from "../nodes/agent-node.ts";
import type { MarathonBackups } from "../nodes/marathon-backups.ts";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { MasterNode } from "../nodes/master-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { AutoscaleOperator } from "./autoscale-operator.ts";
import { BatchOperator } from "./batch-operator.ts";
import { CanaryOperator } from "./canary-operator.ts";
import { EvacuationOperator } from "./evacuation-operator.ts";
import { guest } from "./guest.ts";
import { startImageOperator } from "./image-operator.ts";
import { JobOperator } from "./job-operator.ts";
import { MachineOperator } from "./machine-operator.ts";
import { MarathonOperator } from "./marathon-operator.ts";
import { MasterOperator } from "./master-operator.ts";
import { HostDataOperator } from "./host-data-operator.ts";
import { MoveOperator } from "./move-operator.ts";
import { startNamedVolumeOperator } from "./named-volume-operator.ts";
import { OperatorSubscriber } from "./operator-subscriber.ts";
import type { ScriptedFramework } from "./scripted-framework.ts";
import { SecretOperator } from "./secret-operator.ts";
import { ServiceWatcher } from "./service-watcher.ts";
import { WhitelistOperator } from "./whitelist-operator.ts";

/** The operators whose acknowledged writes must survive any crash. */
export interface Operators {
  readonly master: MasterOperator;
  readonly marathon: MarathonOperator;
}

/** The cluster's clients other than frameworks. Most of them exist only for some seeds. */
export interface Clients {
  readonly operators: Operators;
  readonly machines: MachineOperator | undefined;
  readonly evacuations: EvacuationOperator | undefined;
  readonly hostData: HostDataOperator | undefined;
  readonly moves: MoveOperator | undefined;
  readonly canaries: CanaryOperator | undefined;
  readonly stopNamedVolumes: (() => void) | undefined;
  readonly stopImages: (() => void) | undefined;
  readonly autoscale: AutoscaleOperator | undefined;
  readonly jobs: JobOperator | undefined;
  readonly batch: BatchOperator | undefined;
  readonly secrets: SecretOperator | undefined;
  readonly whitelister: WhitelistOperator | undefined;
  /** Subscribers to the operator API's event stream. */
  readonly subscribers: readonly OperatorSubscriber[];
  readonly serviceWatchers: readonly ServiceWatcher[];
}

/** The cluster that the operators act on. */
interface Cluster {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly masters: readonly MasterNode[];
  readonly leadingMaster: MasterNode | undefined;
  readonly agents: readonly AgentNode[];
  readonly frameworks: readonly ScriptedFramework[];
  readonly marathons: readonly MarathonNode[];
  readonly leadingMarathon: MarathonNode | undefined;
  readonly backups: MarathonBackups;
}

interface Chances {
  /** The generator from which the rare master flags were drawn. */
  readonly rulesRandom: Random;
  /** Whether --acls is set. */
  readonly hasRules: boolean;
  /** Undefined if the cluster has no pods. */
  readonly podsRandom: Random | undefined;
  readonly autoscales: boolean;
  readonly sharesVolumes?: boolean | undefined;
  readonly hasClusterNetwork?: boolean | undefined;
  readonly runsImages?: boolean | undefined;
  readonly keepsHostData?: boolean | undefined;
  readonly movesInstances?: boolean | undefined;
}

/** Draws the operators of a simulated cluster. Each has its own random sequence, so adding one does not affect the others. */
export function drawClients(
  seed: number,
  cluster: Cluster,
  {
    rulesRandom,
    hasRules,
    podsRandom,
    autoscales,
    keepsHostData,
    movesInstances,
    runsImages,
    sharesVolumes,
    hasClusterNetwork,
  }: Chances,
): Clients {
  const { queue, random, masters, agents, frameworks, marathons, backups } = cluster;
  const leader = (): MarathonNode => cluster.leadingMarathon ?? random.pick(marathons);
  const whitelister = rulesRandom.chance(0.2) ? new WhitelistOperator(queue, rulesRandom, masters, agents) : undefined;
  const subscribers = drawSubscribers(seed, cluster, hasRules);
  const dataRandom = new Random(seed ^ 0x0da7a524);
  const releasesRandom = new Random(seed ^ 0x0ca4a41e);
  const beforeKillRandom = new Random(seed ^ 0x0f1a1e11);
  const coveringRandom = new Random(seed ^ 0x0e7e1a6);
  const routesRandom = new Random(seed ^ 0x0e8905ed);
  const secretsRandom = new Random(seed ^ 0x05ec2e7);
  const secrets = secretsRandom.chance(0.3) ? new SecretOperator(secretsRandom, leader) : undefined;
  const historyRandom = new Random(seed ^ 0x0b4c2b05);
  const jobsRandom = new Random(seed ^ 0x109f79);
  const hasJobs = jobsRandom.chance(0.4);
  const evacuationsRandom = new Random(seed ^ 0x0e7ac0a7);
  const canariesRandom = new Random(seed ^ 0x0ca4a215);
  const batchRandom = new Random(seed ^ 0x0ba7c4ed);
  const roles = frameworks.map(({ name }) => name);
  const operators = {
    master: new MasterOperator(() => cluster.leadingMaster ?? random.pick(masters), new Random(seed ^ 0x0bea7e11), roles),
    marathon: new MarathonOperator(leader, new Random(seed ^ 0x09e7a708), {
      data: dataRandom.chance(0.4) ? dataRandom : undefined,
      history: historyRandom.chance(0.5) ? { random: historyRandom, backups: hasJobs ? undefined : backups } : undefined,
      releases: releasesRandom.chance(0.4) ? releasesRandom : undefined,
      pods: podsRandom,
      secrets,
      beforeKill: beforeKillRandom.chance(0.3) ? beforeKillRandom : undefined,
      covering: coveringRandom.chance(0.3) ? coveringRandom : undefined,
      routes: routesRandom.chance(0.3) ? routesRandom : undefined,
    }),
  };
  return {
    operators,
    secrets,
    whitelister,
    subscribers,
    // Marathon publishes no endpoints without a watcher.
    serviceWatchers: drawServiceWatchers(seed, cluster, hasClusterNetwork ? 1 : 0),
    machines: drawMachineOperator(seed, cluster, operators.master),
    evacuations: evacuationsRandom.chance(0.4)
      ? new EvacuationOperator(queue, evacuationsRandom, () => cluster.leadingMarathon, operators.master)
      : undefined,
    hostData: keepsHostData
      ? new HostDataOperator(queue, new Random(seed ^ 0x0da7a), () => cluster.leadingMarathon, operators.marathon)
      : undefined,
    moves: movesInstances
      ? new MoveOperator(queue, new Random(seed ^ 0x0eba1a9c), () => cluster.leadingMarathon, operators.marathon)
      : undefined,
    canaries: canariesRandom.chance(0.1)
      ? new CanaryOperator(queue, canariesRandom, () => cluster.leadingMarathon, operators.marathon)
      : undefined,
    stopNamedVolumes: sharesVolumes
      ? startNamedVolumeOperator(queue, new Random(seed ^ 0x04a3ed), operators.marathon)
      : undefined,
    stopImages: runsImages
      ? startImageOperator(queue, new Random(seed ^ 0x01a6e5), () => cluster.leadingMarathon, operators.marathon)
      : undefined,
    autoscale: autoscales
      ? new AutoscaleOperator(queue, new Random(seed ^ 0x0a5ca1e), () => cluster.leadingMarathon, operators.marathon)
      : undefined,
    jobs: hasJobs ? new JobOperator(queue, jobsRandom, leader) : undefined,
    // Only clusters with jobs, because the others restore backups, which bring finished runs back.
    batch: hasJobs && batchRandom.chance(0.25) ? new BatchOperator(queue, batchRandom, () => cluster.leadingMarathon) : undefined,
  };
}

function drawSubscribers(seed: number, cluster: Cluster, hasRules: boolean): readonly OperatorSubscriber[] {
  const random = new Random(seed ^ 0x0e7e4755);
  const count = random.chance(0.3) ? 1 + random.int(2) : 0;
  const master = (): MasterNode | undefined => cluster.leadingMaster ?? cluster.masters[0];
  return Array.from(
    { length: count },
    (_, i) => new OperatorSubscriber(cluster.queue, random, master, hasRules && i === 0 ? guest : undefined),
  );
}

function drawServiceWatchers(seed: number, cluster: Cluster, minCount: number): readonly ServiceWatcher[] {
  const random = new Random(seed ^ 0x05e271ce);
  const count = random.chance(0.4) ? 1 + random.int(3) : minCount;
  return Array.from({ length: count }, () => new ServiceWatcher(cluster.queue, random, () => cluster.leadingMarathon));
}

function drawMachineOperator(seed: number, cluster: Cluster, operator: MasterOperator): MachineOperator | undefined {
  const random = new Random(seed ^ 0x0d7a1175);
  if (!random.chance(0.5)) return undefined;
  const { queue, agents, frameworks } = cluster;
  const leading = (): MasterState | undefined => cluster.leadingMaster?.master?.state;
  return new MachineOperator({ queue, random, agents, frameworks, operator, leading });
}
