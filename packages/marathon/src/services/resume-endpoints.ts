import { deleteRecord } from "../endpoints/endpoint-records.ts";
import { requestKill } from "../instances/kill-service.ts";
import { hasLiveTask } from "../model/instance.ts";
import { resumeReadiness } from "../probes/readiness-checks.ts";
import type { Turn } from "../turn.ts";

/** Resumes the readiness checks and kills of the previous leader. Each drain gets its full `drainSeconds` again. */
export function resumeEndpoints(turn: Turn): void {
  const { services, instances } = turn.state;
  for (const { instanceId, taskId, isKillRequested } of [...services.records.values()]) {
    const instance = instances.get(instanceId);
    // A record can outlive its task if an older release, which does not know the records, has been the leader in between.
    if (instance?.task?.id !== taskId || !hasLiveTask(instance)) deleteRecord(turn, instanceId);
    else if (isKillRequested) requestKill(turn, instanceId);
    else if (instance.condition === "Running") resumeReadiness(turn, instance);
  }
}
