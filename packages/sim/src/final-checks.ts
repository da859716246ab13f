import { holderOf } from "@mesolite/marathon";
import { checkCovered } from "./invariants/covered-agents.ts";
import { checkExecutorsSettled } from "./invariants/executor-invariants.ts";
import { checkReleased } from "./invariants/kept-volumes.ts";
import { checkLiveness } from "./invariants/liveness.ts";
import { checkSandboxesListed } from "./invariants/listed-sandboxes.ts";
import { checkAnswered, checkMachinesSettled } from "./invariants/quiescence.ts";
import { checkHomes } from "./invariants/resident-data.ts";
import { checkWanted, countAwaited } from "./invariants/wanted-apps.ts";
import type { World } from "./world.ts";

/**
 * Checks the invariants that must hold at quiescence.
 * @param upToDate apps whose instances must all run the current definition
 */
export function checkSettled(world: World, upToDate: ReadonlySet<string>): void {
  const { watch, agents } = world;
  const there = new Set(frameworkIds(world));
  watch.history.checkAllDelivered((frameworkId) => !there.has(frameworkId));
  watch.checkStored((frameworkId) => !there.has(frameworkId));
  watch.operations.checkAllDelivered(
    (frameworkId) => !there.has(frameworkId),
    (status) => watch.history.isSilent(status),
  );
  const machines = agents.map(({ process: { name }, agent, host }) => ({
    name,
    agent: agent?.state,
    alive: host.alive(),
    containers: [...host.containers.values()].map(({ spec }) => spec),
  }));
  checkMachinesSettled(machines, there);
  for (const { name, agent } of machines) if (agent) checkReleased(name, agent);
  for (const { name, agent } of machines) if (agent) checkSandboxesListed(name, agent);
  for (const { volumes, agent } of agents) volumes?.checkReleased(agent?.state.kept.resources);
  const booked = world.leadingMaster?.master?.state ?? { executors: new Map() };
  const keeping = new Set(world.frameworks.filter(({ keepsExecutors }) => keepsExecutors).map(({ frameworkId }) => frameworkId));
  for (const machine of machines) checkExecutorsSettled(machine, booked, (frameworkId) => keeping.has(frameworkId));
  const agentIds = agentIdsOf(world);
  world.keeper?.checkAnswered((id) => agentIds.has(id));
  for (const framework of world.frameworks) checkLiveness(framework, agentIds, world.queue.nowMs, (id) => watch.wasRemoved(id));
  checkMarathon(world, upToDate, agentIds);
  world.clients.machines?.checkSettled();
  const leader = world.leadingMaster;
  if (leader?.master) world.usage.check(leader.master.state, leader.process.nowMs, world.queue.nowMs);
  if (leader?.master) world.tenants?.checks.checkSettled(leader.master.state);
}

function agentIdsOf({ agents }: World): ReadonlySet<string> {
  return new Set(agents.map(({ agent }) => agent?.state.info.id?.value ?? ""));
}

/**
 * Acts as an operator who accepts that data is lost: deletes missing volumes, and wipes instances whose agent and volume are
 * gone.
 */
export function resolveLostData(world: World): void {
  const { marathon } = world.clients.operators;
  const agentIds = agentIdsOf(world);
  const kept = new Set(
    world.agents.flatMap(({ agent }) => agent?.state.kept.resources.map((one) => holderOf(one)?.instanceId) ?? []),
  );
  marathon.deleteMissingVolumes();
  if (world.agents.every(({ agent }) => agent))
    marathon.wipeLostInstances((instanceId, agentId) => !agentIds.has(agentId) && !kept.has(instanceId));
}

/** Counts the Marathon instances that are waiting for agents that will never return. */
export function countStranded(world: World): number {
  const { marathon } = world.leadingMarathon ?? {};
  const agentIds = agentIdsOf(world);
  const byApp = marathon ? countAwaited(marathon.state, (agentId) => !agentIds.has(agentId)) : new Map<string, number>();
  return [...byApp.values()].reduce((sum, count) => sum + count, 0);
}

function checkMarathon(world: World, upToDate: ReadonlySet<string>, agentIds: ReadonlySet<string>): void {
  const leader = world.leadingMarathon;
  checkAnswered(leader?.marathon && leader);
  const { marathon } = leader ?? {};
  if (!marathon) return;
  const isGone = (agentId: string): boolean => !agentIds.has(agentId);
  world.clients.jobs?.checkSettled(marathon.state);
  world.clients.batch?.checkSettled(marathon.state);
  checkWanted(marathon.state, world.marathonTasks(), upToDate, isGone);
  world.endpoints?.checkConverged(marathon.state);
  checkCovered(marathon.state, [...(world.leadingMaster?.master?.state.agents.values() ?? [])]);
  const machines = world.agents.flatMap(({ process: { name }, agent }) =>
    agent ? [{ name, agentId: agent.state.info.id?.value ?? "", resources: agent.state.kept.resources }] : [],
  );
  checkHomes(marathon.state, machines, isGone);
}

/** Yields the IDs of the live frameworks. The IDs are read from the frameworks, not from the master. */
function* frameworkIds({ frameworks, tenants, keeper, leadingMarathon }: World): Iterable<string> {
  for (const { frameworkId } of [...frameworks, ...(tenants?.frameworks ?? [])]) if (frameworkId !== undefined) yield frameworkId;
  if (keeper?.frameworkId !== undefined) yield keeper.frameworkId;
  const id = leadingMarathon?.marathon?.state.frameworkId;
  if (id !== undefined) yield id;
}
