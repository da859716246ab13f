import type { Random } from "@mesolite/base";
import { isExecutor } from "../containers/executor-container.ts";
import type { AgentNode } from "../nodes/agent-node.ts";
import type { World } from "../world.ts";
import { dyingDisk } from "./dying-disk.ts";
import type { FaultContext } from "./fault-context.ts";
import { lastMinute } from "./near-timeout.ts";

/** Faults that are injected at a point in time. */
export const pointFaults = [
  "crashMaster",
  "crashMasterMidBatch",
  "crashAgent",
  "crashAgentMidBatch",
  "crashMarathon",
  "crashMarathonMidBatch",
  "reboot",
  "breakExecutor",
  "breakLink",
  "breakStream",
  "silentStream",
  "partition",
  "oneWayPartition",
  "rackPartition",
  "strand",
  "crashUnseen",
  "lateAttempt",
  "lastMinute",
  "dyingDisk",
  "fullDisk",
  "diskFault",
  "freeze",
] as const;
/** Additional faults for clusters with leader election. */
export const electionFaults = ["stopLeader", "cutFromEnsemble", "ensembleDown"] as const;
export type PointFault = (typeof pointFaults | typeof electionFaults)[number];

/**
 * Injects one fault, which heals after a while.
 * @param agent the target, if the fault affects an agent
 */
export function injectFault(context: FaultContext, kind: PointFault, agent: AgentNode): void {
  const { world, draw } = context;
  const { queue } = world;
  const master = oneOf(draw, world.masters, world.leadingMaster);
  const marathon = oneOf(draw, world.marathons, world.leadingMarathon);
  switch (kind) {
    case "crashMaster":
      return crash(world, master, draw.int(60_000));
    case "crashMasterMidBatch":
      return master.crashMidBatch(draw.int(60_000));
    case "crashAgent":
      return crash(world, agent, draw.int(100_000));
    case "crashAgentMidBatch":
      return agent.crashMidBatch(draw.int(100_000));
    case "crashMarathon":
      return crash(world, marathon, draw.int(60_000));
    case "crashMarathonMidBatch":
      return marathon.crashMidBatch(draw.int(60_000));
    case "reboot":
      return rebootEitherWay(world, agent, draw.int(200_000));
    case "breakExecutor":
      return breakExecutor(draw, agent);
    case "breakLink":
      for (let left = 1 + draw.int(4); left > 0; left--) world.network.breakOneLink(draw.chance(0.7) ? agent.address : undefined);
      return;
    case "breakStream":
      return master.streams.breakOne();
    case "silentStream":
      return master.streams.silenceOne(1_000 + draw.int(200_000), draw.chance(0.5) ? "resumes" : "breaks");
    case "partition":
      return cutOff(world, draw, bothWays(agent, master));
    case "oneWayPartition":
      return cutOff(world, draw, [bothWays(agent, master)[draw.chance(0.7) ? 0 : 1]]);
    case "rackPartition":
      return cutOff(world, draw, rack(world, draw, agent));
    case "strand":
      return strand(context, agent);
    case "crashUnseen":
      return crashUnseen(context, agent);
    case "lateAttempt":
      return lateAttempt(world, draw, agent);
    case "lastMinute":
      return lastMinute(context, agent);
    case "dyingDisk":
      return dyingDisk(context, agent);
    case "fullDisk":
      return fillDisk(world, draw, agent);
    case "freeze":
      return freeze(world, draw, agent);
    case "diskFault":
      return draw.pick(withDisk(world)).process.failNextCommit();
    case "stopLeader":
      return stop(world, draw);
    case "cutFromEnsemble":
      return cutFromEnsemble(world, draw);
    case "ensembleDown":
      world.ensemble.stop();
      return queue.after(1_000 + draw.int(60_000), () => world.ensemble.start());
  }
}

/** Picks a node, usually the leader. */
function oneOf<Node>(draw: Random, all: readonly Node[], leader: Node | undefined): Node {
  return leader && draw.chance(0.7) ? leader : draw.pick(all);
}

function crash({ queue }: World, daemon: World["daemons"][number], downMs: number): void {
  daemon.crash();
  queue.after(downMs, () => daemon.start());
}

/** Half of the reboots are orderly. The downtime decides, because another draw would change every later fault of a recorded seed. */
function rebootEitherWay(world: World, agent: AgentNode, downMs: number): void {
  if (agent.process.up && downMs % 2 === 0) agent.shutDown(Math.floor(downMs / 2));
  else reboot(world, agent, downMs);
}

function reboot({ queue }: World, agent: AgentNode, downMs: number): void {
  agent.reboot();
  queue.after(downMs, () => agent.start());
}

/** Either kills an executor or a task group's parent container with SIGKILL, or breaks all executor streams on the machine. */
function breakExecutor(draw: Random, { host, executors }: AgentNode): void {
  const alive = host.alive().filter(isExecutor);
  if (alive.length > 0 && draw.chance(0.5)) host.kill(draw.pick(alive).containerId, "SIGKILL");
  else executors.streams.breakAll();
}

function contenderOf({ contenders, leadingMaster, leadingMarathon }: World, draw: Random): World["contenders"][number] {
  const leader = draw.chance(0.5) ? leadingMaster : leadingMarathon;
  return oneOf(draw, contenders, leader?.contender && leader);
}

/**
 * Stops a daemon that takes part in an election with SIGSTOP, often for longer than its session timeout. The daemon then resumes,
 * unaware of the pause.
 */
function stop(world: World, draw: Random): void {
  const { contender } = contenderOf(world, draw);
  contender?.stop();
  world.queue.after(1_000 + draw.int(40_000), () => contender?.resume());
}

/** Partitions an election candidate or an agent from the ZooKeeper ensemble. A partitioned agent misses leader changes. */
function cutFromEnsemble(world: World, draw: Random): void {
  const { contender } = contenderOf(world, draw);
  const { address } = contender && draw.chance(0.8) ? contender : draw.pick(world.agents);
  const { there, back } = world.cutFromEnsemble;
  const directions = draw.pick([[there, back], [there], [back]]);
  for (const direction of directions) direction.add(address);
  world.queue.after(1_000 + draw.int(60_000), () => {
    for (const direction of directions) direction.delete(address);
  });
}

type Direction = readonly [from: string, to: string];

function bothWays(agent: AgentNode, master: World["masters"][number]): readonly [there: Direction, back: Direction] {
  return [
    [agent.address, master.address],
    [master.address, agent.address],
  ];
}

/** Returns the links between two or more agents and all masters. */
function rack({ agents, masters }: World, draw: Random, agent: AgentNode): readonly Direction[] {
  const others = draw.shuffle(agents.filter((other) => other !== agent));
  const cut = [agent, ...others.slice(0, 1 + draw.int(others.length))];
  return cut.flatMap((one) => masters.flatMap((master) => bothWays(one, master)));
}

/** Creates a partition, often for longer than the 75 s timeout between master and agent. */
function cutOff({ network, queue }: World, draw: Random, directions: readonly Direction[]): void {
  const healing = draw.chance(0.5) ? "resumes" : "breaks";
  for (const [from, to] of directions) network.cut(from, to);
  queue.after(draw.chance(0.5) ? 1_000 + draw.int(100_000) : 90_000 + draw.int(150_000), () => {
    for (const [from, to] of directions) network.heal(from, to, healing);
  });
}

/**
 * Partitions an agent, possibly in one direction only, and makes the master and Marathon fail over during the partition. As a
 * result, Marathon's view of the agent's tasks becomes stale. When the agent returns, a new master has usually been elected, and
 * Marathon is often down.
 */
function strand({ world, draw, untilMs }: FaultContext, agent: AgentNode): void {
  const { network, queue, masters } = world;
  const isMute = draw.chance(0.5);
  const directions = masters.flatMap((master) => bothWays(agent, master).slice(0, isMute ? 1 : 2));
  const later = (ms: number, act: () => void): void => queue.after(ms, () => queue.nowMs < untilMs && act());
  const crashMarathon = (downMs: number): void => crash(world, world.leadingMarathon ?? draw.pick(world.marathons), downMs);
  // Sometimes also kill a task. The kill request reaches the agent either just before the partition, or during a one-way
  // partition in which the agent receives messages but cannot report the result.
  const isKill = draw.chance(0.3);
  const killMs = isMute && draw.chance(0.6) ? draw.int(8_000) : 0;
  const beginMs = isKill ? killMs + 500 : draw.chance(0.5) ? 0 : draw.int(5_000);
  const lastsMs = draw.chance(0.8) ? world.agentTimeoutMs + draw.int(60_000) : 1_000 + draw.int(world.agentTimeoutMs);
  const downMs = draw.int(20_000);
  const healing = draw.chance(0.7) ? "resumes" : "breaks";
  if (isKill) later(killMs, () => world.clients.operators.marathon.killTasksOn(agent.hostname));
  if (draw.chance(0.5)) later(isKill && draw.chance(0.5) ? beginMs : 0, () => crashMarathon(draw.int(1_000)));
  queue.after(isKill && isMute ? 0 : beginMs, () => {
    for (const [from, to] of directions) network.cut(from, to);
  });
  if (draw.chance(0.3)) later(beginMs + draw.int(lastsMs), () => reboot(world, agent, draw.int(30_000)));
  if (draw.chance(0.65)) later(beginMs, () => crash(world, world.leadingMaster ?? draw.pick(masters), downMs));
  if (draw.chance(0.5)) later(beginMs + lastsMs - downMs, () => crashMarathon(2 * downMs));
  queue.after(beginMs + lastsMs, () => {
    for (const [from, to] of directions) network.heal(from, to, healing);
  });
}

/** Restarts an agent without the master noticing, so the master keeps sending it commands while it recovers. */
function crashUnseen({ world, draw }: FaultContext, agent: AgentNode): void {
  const { masters } = world;
  cutOff(
    world,
    draw,
    masters.map((master): Direction => [agent.address, master.address]),
  );
  crash(world, agent, draw.int(3_000));
}

/**
 * Delivers a delayed registration message that the agent sent before it had an ID. When the message reaches the master, the agent
 * is usually down, but it may also have restarted or have been marked unreachable.
 */
function lateAttempt(world: World, draw: Random, agent: AgentNode): void {
  if (draw.chance(0.8)) crash(world, agent, draw.int(20_000));
  world.queue.after(60 + draw.int(5_000), () => agent.lateAttempt());
}

/** Returns the daemons that use a local disk. Daemons that take part in an election keep their state in the ensemble instead. */
function withDisk({ daemons, contenders }: World): World["daemons"] {
  const elected = new Set<unknown>(contenders);
  return daemons.filter((daemon) => !elected.has(daemon));
}

/**
 * Freezes an agent or a standalone daemon. Daemons that take part in an election are paused by the `stopLeader` fault instead.
 */
function freeze(world: World, draw: Random, agent: AgentNode): void {
  const { process } = draw.chance(0.5)
    ? agent
    : draw.pick(
        withDisk(world)
          .filter((daemon) => !isAgent(world, daemon))
          .concat(agent),
      );
  process.isFrozen = true;
  world.queue.after(1_000 + draw.int(draw.chance(0.5) ? 20_000 : 120_000), () => {
    process.isFrozen = false;
  });
}

function isAgent({ agents }: World, daemon: World["daemons"][number]): boolean {
  return agents.some((agent) => agent === daemon);
}

/**
 * Fills a disk, sometimes for longer than the 75 s ping timeout. A full disk blocks the daemon's next commit, and all later
 * events, including timers, wait for that commit. A master rarely writes, so this function makes it write by sending an operator
 * call.
 */
function fillDisk(world: World, draw: Random, agent: AgentNode): void {
  const { queue, masters, clients } = world;
  const { process } = draw.pick([draw.pick(withDisk(world)), agent, masters.length === 1 ? draw.pick(masters) : agent]);
  process.isDiskFull = true;
  if (masters.some((master) => master.process === process)) clients.operators.master.act();
  queue.after(draw.chance(0.7) ? draw.int(60_000) : 60_000 + draw.int(60_000), () => {
    process.isDiskFull = false;
  });
  if (draw.chance(0.5)) fillDiskWithReserve(world, draw, draw.pick(world.agents));
  // The shortage never ends, so the liveness checks show that the machine still gets the tasks that fit nowhere else.
  agent.process.deliver({ kind: "memoryShortage", isShort: true });
  agent.process.deliver({ kind: "storageMeasured", storedMiB: { data: draw.int(1_000) } });
}

/**
 * Fills an agent's disk except for the space that its store has reserved. The agent can still commit, but it rejects launches and
 * reports the full disk to its master.
 */
function fillDiskWithReserve({ queue }: World, draw: Random, agent: AgentNode): void {
  const report = (shortage: string | undefined): void => {
    agent.diskShortage = shortage;
    agent.process.deliver({ kind: "diskUsage", fraction: 0.1, shortage });
  };
  report("no free space");
  queue.after(draw.int(60_000), () => report(undefined));
}
