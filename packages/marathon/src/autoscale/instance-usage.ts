/** The CPU and memory usage of instances, which the agents measure. */
import { endpointStateOf } from "../endpoints/endpoint-state.ts";
import type { UsageMeasuredEvent } from "../messages.ts";
import { counts, hasLiveTask, type Instance } from "../model/instance.ts";
import { instanceIdOfImportedExecutor, instanceIdOfTask } from "../model/task-id.ts";
import type { App } from "../runspec/app/app.ts";
import type { AgentUsage, InstanceUsage } from "../state/autoscale-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";
import type { Load } from "./decide.ts";

/** A measurement is stale once the next one is overdue by half an interval. */
function isFresh({ state, nowMs }: ReadContext, { atMs }: AgentUsage): boolean {
  return nowMs - atMs <= 1.5 * state.config.autoscaleIntervalMs;
}

/** An instance that has not passed its checks yet is not measured, because its startup cost is not load. */
export function hasStarted(state: MarathonState, app: App, instance: Instance): boolean {
  const endpointState = endpointStateOf(state, app, instance);
  return endpointState === "serving" || endpointState === "unhealthy";
}

export function recordUsage(now: ReadContext, { agentId, samples, error }: UsageMeasuredEvent): void {
  const { state, nowMs } = now;
  const last = state.autoscale.agents.get(agentId);
  const previous = last && isFresh(now, last) ? last.instances : undefined;
  const instances = new Map<string, InstanceUsage>();
  for (const { executorId, sampledAtMs, cpuSeconds, memMiB } of samples) {
    const imported = state.instances.get(instanceIdOfImportedExecutor(executorId));
    const instance = imported ?? state.instances.get(instanceIdOfTask(executorId) ?? "");
    const app = instance && state.root.apps.get(instance.appId);
    if (!app?.autoscale || !instance?.task || !hasStarted(state, app, instance)) continue;
    if (!imported && instance.task.id !== executorId) continue;
    const sample = { taskId: instance.task.id, sampledAtMs, cpuSeconds, memMiB };
    instances.set(instance.id, { ...sample, cpus: cpusBetween(previous?.get(instance.id), sample) });
  }
  state.autoscale.agents.set(agentId, { atMs: nowMs, instances, error });
}

function cpusBetween(before: InstanceUsage | undefined, after: Omit<InstanceUsage, "cpus">): number | undefined {
  if (before?.taskId !== after.taskId || before.cpuSeconds === undefined || after.cpuSeconds === undefined) return undefined;
  const [used, seconds] = [after.cpuSeconds - before.cpuSeconds, (after.sampledAtMs - before.sampledAtMs) / 1000];
  // Without cgroups, the counter can decrease when a process exits. The agent's clock can also be set back.
  return used >= 0 && seconds > 0 ? used / seconds : undefined;
}

/** Instances that wait for an offer have no usage, so they count neither as measured nor as missing. */
export function usageLoad(now: ReadContext, app: App, name: "cpuPercent" | "memPercent", target: number): Load {
  const { state } = now;
  let [total, measured, missing] = [0, 0, 0];
  let error: string | undefined;
  for (const instance of state.instances.ofApp(app.id)) {
    if (!counts(instance) || !hasLiveTask(instance)) continue;
    const agent = state.autoscale.agents.get(instance.agent?.agentId ?? "");
    const usage = agent && isFresh(now, agent) ? agent.instances.get(instance.id) : undefined;
    const isCurrent = usage?.taskId === instance.task?.id && hasStarted(state, app, instance);
    const { cpus, mem } = definitionOf(state, instance) ?? app;
    const [used, allocated] = name === "cpuPercent" ? [usage?.cpus, cpus] : [usage?.memMiB, mem];
    if (isCurrent && used !== undefined && allocated > 0) {
      total += (100 * used) / allocated;
      measured++;
    } else {
      missing++;
      error ??= agent?.error && `the request to the agent on ${instance.agent?.host} failed: ${agent.error}`;
    }
  }
  return { name, target, total, measured, missing, error };
}
