import { counts, hasLiveTask, type Instance, isNew } from "../model/instance.ts";
import type { Replica } from "../model/replica.ts";
import type { App } from "../runspec/app/app.ts";
import { hostDataOf } from "../runspec/app/host-data.ts";
import { isResident } from "../runspec/app/resident.ts";
import { awaitedFiles } from "../state/container-files.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Whether a replica belongs to a machine, on which any instance of the service may be launched next. */
export function isBoundToHost(app: App): boolean {
  return !isResident(app) && (app.onEveryAgent === true || hostDataOf(app).length > 0);
}

/**
 * Returns the replica number for an instance's next task. A replacement that starts before its predecessor stops shares the
 * number with it for that time.
 * @param known the remembered replicas, in order of preference
 */
export function chooseReplica(
  state: MarathonState,
  app: App,
  instance: Instance,
  host: string,
  known: readonly Replica[],
): number {
  const { replica: own, reservation } = instance;
  if (own !== undefined && reservation) return own;
  const homes = isBoundToHost(app) ? known : awaitedFiles(state, app).map(({ replica, host }) => ({ number: replica, host }));
  const { taken, stopping, outgoing } = numbersInUse(state, app, instance, isBoundToHost(app) || homes.length > 0);
  const isFree = (number: number): boolean => !taken.has(number) && !outgoing.has(number);
  const bestOf = (numbers: readonly number[]): number | undefined => {
    const allowed = new Set(numbers.filter((number) => !taken.has(number)));
    if (own !== undefined && allowed.has(own)) return own;
    const free = numbers.filter(isFree);
    return free.find((number) => !stopping.has(number)) ?? free[0] ?? [...outgoing].find((number) => allowed.has(number));
  };
  const wanted = new Set(known.slice(0, app.instances).map(({ number }) => number));
  for (let number = 1; wanted.size < app.instances; number++) wanted.add(number);
  const placed = new Map(homes.flatMap((one) => (one.host ? [[one.number, one.host] as const] : [])));
  const chosen =
    bestOf([...placed.keys()].filter((number) => placed.get(number) === host)) ??
    (own !== undefined && !taken.has(own) && !placed.has(own) ? own : undefined) ??
    bestOf([...wanted].filter((number) => !placed.has(number))) ??
    (app.onEveryAgent ? undefined : bestOf([...wanted]));
  if (chosen !== undefined) return chosen;
  for (let number = 1; ; number++) if (isFree(number) && !placed.has(number)) return number;
}

/** `outgoing` has the numbers of the instances that run until an update, a drain or a move has replaced them. */
function numbersInUse(
  state: MarathonState,
  app: App,
  self: Instance,
  isBound: boolean,
): Record<"taken" | "stopping" | "outgoing", Set<number>> {
  const [taken, stopping, outgoing] = [new Set<number>(), new Set<number>(), new Set<number>()];
  const hasOwnVolumes = isResident(app);
  const movedId = state.moves.active.get(app.id)?.instanceId;
  for (const other of state.instances.ofApp(app.id)) {
    const { id, replica, reservation, goal, agent } = other;
    if (replica === undefined || id === self.id) continue;
    if (hasOwnVolumes && reservation && goal !== "Decommissioned") taken.add(replica);
    else if (!hasLiveTask(other) && (isBound || !counts(other))) continue;
    else if (!counts(other)) stopping.add(replica);
    else if (!isNew(app, other) || id === movedId || state.evacuations.has(agent?.agentId ?? "")) outgoing.add(replica);
    else taken.add(replica);
  }
  return { taken, stopping, outgoing };
}
