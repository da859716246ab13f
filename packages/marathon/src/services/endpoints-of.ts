import type { ServiceEndpoint } from "@mesolite/api";
import { endpointStateOf, isFallback, launchedAppOf } from "../endpoints/endpoint-state.ts";
import { hostNameOf } from "../instances/replica-records.ts";
import { hasLiveTask, type Instance, isNew } from "../model/instance.ts";
import { reachableHost } from "../model/reachable-host.ts";
import type { App } from "../runspec/app/app.ts";
import { replicaNameOf } from "../runspec/app/replica-names.ts";
import { endpointPortsOf } from "../runspec/service/endpoint-ports.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Weights } from "../state/service-state.ts";
import { heldUpdateOf } from "../versions/canaries.ts";

/** Returns an endpoint for each instance of the app that has a live task. */
export function endpointsOf(state: MarathonState, app: App): ServiceEndpoint[] {
  const weights = weightsOf(state, app);
  return state.instances.ofApp(app.id).flatMap((instance) => endpointOf(state, app, weights, instance) ?? []);
}

export function endpointOf(state: MarathonState, app: App, weights: Weights, instance: Instance): ServiceEndpoint | undefined {
  const { task, agent, number, replica } = instance;
  if (!task || !agent || !hasLiveTask(instance)) return undefined;
  const address = task.ipAddresses.find(({ protocol }) => protocol === "IPv4") ?? task.ipAddresses[0];
  const endpointState = endpointStateOf(state, app, instance);
  return {
    id: task.id,
    instanceId: instance.id,
    ...(task.containers && { taskIds: task.containers.map((container) => container.task.id) }),
    ...(number !== undefined && { number }),
    ...(replica !== undefined && { names: [...new Set([replicaNameOf(app.id, replica), hostNameOf(state, app.id, replica)])] }),
    state: endpointState,
    ...(isFallback(app, instance, endpointState) && { isFallback: true }),
    weight: isNew(app, instance) ? weights.current : weights.previous,
    agentId: agent.agentId,
    host: reachableHost(agent.host, agent.attributes),
    ...(address && { ipAddress: address.ipAddress }),
    ...(task.networks && { networks: task.networks }),
    ports: endpointPortsOf(app, launchedAppOf(state, app, instance), task.hostPorts, task.networks !== undefined),
  };
}

const equalWeights: Weights = { current: 1, previous: 1 };

/**
 * Returns the weights that give the serving canaries `canary.weight` percent of the traffic. If only canaries or only other
 * instances are serving, they receive all of it, whatever the percentage.
 */
export function weightsOf(state: MarathonState, app: App): Weights {
  const percent = app.upgradeStrategy.canary?.weight;
  if (percent === undefined || !heldUpdateOf(state, app.id)) return equalWeights;
  const serving = state.instances.ofApp(app.id).filter((instance) => endpointStateOf(state, app, instance) === "serving");
  const canaries = serving.filter((instance) => isNew(app, instance)).length;
  const others = serving.length - canaries;
  if (others === 0) return equalWeights;
  if (percent === 100) return canaries === 0 ? equalWeights : { current: 1, previous: 0 };
  return { current: ((percent / (100 - percent)) * others) / Math.max(1, canaries), previous: 1 };
}
