import { deleteRecord } from "../endpoints/endpoint-records.ts";
import { requestKill } from "../instances/kill-service.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { resumeReadiness } from "../probes/readiness-checks.ts";
import type { EndpointRecord } from "../state/service-state.ts";
import type { Turn } from "../turn.ts";

/** Resumes the readiness checks and kills of the previous leader. Each drain gets its full `drainSeconds` again. */
export function resumeEndpoints(turn: Turn): void {
  const { services, instances } = turn.state;
  // A record outlives its task if an operator has deleted the instances from the store.
  const instanceOf = ({ instanceId, taskId }: EndpointRecord): Instance | undefined => {
    const instance = instances.get(instanceId);
    return instance?.task?.id === taskId && hasLiveTask(instance) ? instance : undefined;
  };
  const pending = [...services.records.values()].filter((one) => one.isKillRequested || one.pendingReadiness || !instanceOf(one));
  // The effects must not depend on the order in which the store returns its keys.
  for (const record of pending.sort((a, b) => (a.instanceId < b.instanceId ? -1 : 1))) {
    const { instanceId, isKillRequested } = record;
    const instance = instanceOf(record);
    if (!instance) deleteRecord(turn, instanceId);
    else if (isKillRequested) requestKill(turn, instanceId);
    else if (instance.condition === "Running") resumeReadiness(turn, instance);
  }
}
