import { Random } from "@mesolite/base";
import { type Fault, faultKinds, runFaultPhase } from "./faults/fault-phase.ts";
import { checkTwoStepMoves, movingPrefix } from "./invariants/two-step-moves.ts";
import { Violation } from "./violation.ts";
import { actOnNetworks, moveProject, teamAcls } from "./workloads/network-operator.ts";
import { World } from "./world.ts";

const faultPhaseMs = 10 * 60_000;
/** Exceeds Marathon's reconciliation interval. */
const settleMs = 15 * 60_000;

/**
 * Moves apps and pods between networks while daemons crash, and withdraws a network from their policy halfway.
 * @returns the endpoints that served on the cluster network, those that started without the withdrawn network, and the
 * number of services that a second step has isolated
 * @throws Violation
 */
export function runNetworks(seed: number): {
  readonly served: readonly string[];
  readonly restricted: readonly string[];
  readonly isolated: number;
} {
  const draw = new Random(seed ^ 0x4e7);
  const agents = Array.from({ length: 3 }, () => ({ cpus: 8, memMiB: 4096 }));
  const [masters, marathons] = [draw.pick([1, 3]), draw.pick([1, 3])];
  const world = new World(seed, { agents, frameworks: 1, masters, marathons, hasClusterNetwork: true });
  const { queue, clients, members } = world;
  world.start();
  for (const other of [clients.machines, clients.evacuations, clients.jobs, clients.batch, world.tenants]) other?.settle();
  for (const other of [...world.frameworks, world.keeper, world.tenants, clients.canaries]) other?.stop();
  for (let atMs = 5_000; atMs < faultPhaseMs; atMs += draw.int(8_000))
    queue.after(atMs, () => actOnNetworks(draw, world.leadingMarathon?.marathon?.state, clients.operators.marathon));
  for (let atMs = 5_000; atMs < faultPhaseMs; atMs += 30_000) {
    const id = `${movingPrefix}${Math.floor(atMs / 30_000) % 3}`;
    queue.after(atMs, () => moveProject(id, world.leadingMarathon?.marathon?.state, clients.operators.marathon));
  }
  const checkMoves = (): number =>
    world.leadingMarathon?.marathon ? checkTwoStepMoves(world.leadingMarathon.marathon.state) : 0;
  for (let atMs = 0; atMs < faultPhaseMs; atMs += 1_000) queue.after(atMs, checkMoves);
  queue.after(faultPhaseMs / 2, () => world.reloadMarathonAcls(teamAcls(false)));
  world.run(30_000);
  runFaultPhase(world, draw, faultPhaseMs, Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>);
  world.heal();
  for (let leftMs = settleMs; leftMs > 0; leftMs -= 60_000) {
    clients.operators.master.settle();
    world.run(60_000);
  }
  checkSettled(world);
  return { served: [...members.served], restricted: [...members.restricted], isolated: checkMoves() };
}

/** The addresses that get traffic are exactly those of the running containers. */
function checkSettled({ leadingMarathon, agents }: World): void {
  const services = [...(leadingMarathon?.marathon?.state.services.published.values() ?? [])];
  const serving = services
    .flatMap(({ endpoints }) => [...endpoints.values()])
    .flatMap(({ id, state, networks, ipAddress }) => (networks && state === "serving" ? `${id} at ${ipAddress}` : []));
  const running = agents.flatMap(({ host, leases }) =>
    host
      .alive()
      .flatMap(({ containerId, taskId }) => leases.of(containerId)?.ipAddresses.map((one) => `${taskId} at ${one}`) ?? []),
  );
  const [stale, missing] = [serving.find((one) => !running.includes(one)), running.find((one) => !serving.includes(one))];
  if (stale) throw new Violation("networks", `${stale} gets traffic at quiescence, but does not run`);
  if (missing) throw new Violation("networks", `${missing} runs at quiescence, but gets no traffic`);
}
