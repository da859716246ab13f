import type { Offer } from "@mesolite/wire";
import type { Match } from "../matching/match-offer.ts";
import type { AgentInfo, ContainerRun, Instance, Task } from "../model/instance.ts";
import type { Reservation } from "../model/reservation.ts";
import { containerTaskIdOf, executorIdOf, taskIdOf } from "../model/task-id.ts";
import type { App } from "../runspec/app/app.ts";
import { hasInstanceNumbers, hasReplicas } from "../runspec/app/replica-names.ts";
import { endpointsOf } from "../runspec/pod/pod.ts";
import { pendingSecretsOf } from "../secrets/pending-secrets.ts";
import { vacantOwners } from "../state/sidecars.ts";
import type { Turn } from "../turn.ts";
import { freeNumbers } from "./instance-numbers.ts";
import { filesOn } from "./left-files.ts";
import { pinLaunch, pinRun } from "./pin-hosts.ts";
import { claimReplica } from "./replica-records.ts";
import { putInstance } from "./update-instance.ts";

type Provisioned = Instance & { readonly task: Task };

/**
 * Creates the next task of an instance. The task is stored before it is launched, because the driver sends ACCEPT only after
 * persisting.
 */
export function provision(
  turn: Turn,
  instance: Instance,
  app: App,
  offer: Offer,
  { hostPorts }: Match,
  reservation: Reservation | undefined,
): Provisioned {
  const incarnation = (instance.task?.incarnation ?? 0) + 1;
  const replica = hasReplicas(app) ? claimReplica(turn, app, instance, offer.hostname) : undefined;
  const files = replica === undefined ? undefined : filesOn(turn.state, app, replica, offer.agent_id.value);
  const fresh = newTask(instance.id, incarnation, app, hostPorts, turn.nowMs);
  const task = files ? { ...fresh, filesId: files.filesId, layerData: files.dataPath } : fresh;
  const pendingSecrets = pendingSecretsOf(turn.state, app);
  const next: Provisioned = {
    ...instance,
    role: app.role,
    runSpecVersion: app.version,
    configVersion: app.versionInfo.lastConfigChangeAt,
    unreachableStrategy: app.unreachableStrategy,
    condition: "Provisioned",
    sinceMs: turn.nowMs,
    healthy: undefined,
    agent: agentOfOffer(offer),
    task: pendingSecrets ? { ...task, pendingSecrets } : task,
    reservation,
    // The instance may be older than the definition that numbers it.
    ...(instance.number === undefined &&
      hasInstanceNumbers(app) && { number: freeNumbers(turn.state.instances.ofApp(app.id)).next().value }),
    ...(replica !== undefined && { replica }),
    ...(app.sidecar && { ownerTaskId: vacantOwners(turn.state, app, offer.agent_id.value)[0]?.task?.id }),
  };
  putInstance(turn, next);
  pinLaunch(turn, app);
  if (app.runOf !== undefined) pinRun(turn, app, agentOfOffer(offer));
  return next;
}

export function agentOfOffer(offer: Pick<Offer, "agent_id" | "hostname" | "domain" | "attributes">): AgentInfo {
  const fault = offer.domain?.fault_domain;
  return {
    agentId: offer.agent_id.value,
    host: offer.hostname,
    region: fault?.region?.name,
    zone: fault?.zone?.name,
    attributes: offer.attributes ?? [],
  };
}

/** Returns a placeholder for the last task of an instance. It is needed when Marathon rebuilds an instance from its volumes. */
export function terminatedTask(instanceId: string, incarnation: number, app: App, nowMs: number): Task {
  const task = newTask(instanceId, incarnation, app, [], nowMs);
  return { ...task, containers: task.containers?.map((container) => ({ ...container, condition: "Killed" })) };
}

function newTask(instanceId: string, incarnation: number, { pod }: App, ports: Match["hostPorts"], stagedAtMs: number): Task {
  const hostPorts = ports.filter((port) => port !== undefined);
  if (!pod) return stagedTask(taskIdOf(instanceId, incarnation), incarnation, hostPorts, stagedAtMs);
  const owners = endpointsOf(pod);
  const containers = pod.containers.map((container): ContainerRun => {
    const own = ports.filter((port, i): port is number => port !== undefined && owners[i]?.container === container);
    const task = stagedTask(containerTaskIdOf(instanceId, container.name, incarnation), incarnation, own, stagedAtMs);
    const isChecked = container.healthCheck !== undefined;
    return { name: container.name, isChecked, condition: "Provisioned", sinceMs: stagedAtMs, task };
  });
  return { ...stagedTask(executorIdOf(instanceId, incarnation), incarnation, hostPorts, stagedAtMs), containers };
}

/** Sets every property, even if undefined, for the performance reason given at `newInstance`. */
function stagedTask(id: string, incarnation: number, hostPorts: readonly number[], stagedAtMs: number): Task {
  return {
    id,
    incarnation,
    stagedAtMs,
    startedAtMs: undefined,
    hostPorts,
    ipAddresses: [],
    networks: undefined,
    message: undefined,
    heldBack: undefined,
    unreachableSinceMs: undefined,
    checkStatus: undefined,
    containers: undefined,
  };
}
