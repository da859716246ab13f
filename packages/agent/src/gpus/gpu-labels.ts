import { type Gpu, gpuIdsLabel, gpuIndexesLabel } from "@mesolite/base";
import type { Labels } from "@mesolite/wire";
import type { AgentState } from "../state/agent-state.ts";
import type { TaskRun } from "../state/task-run.ts";

/** Adds the labels that name a task's GPUs. Returns `labels` unchanged if the task has none. */
export function withGpuLabels(state: AgentState, { gpus }: TaskRun, labels: Labels | undefined): Labels | undefined {
  if (!gpus) return labels;
  const known = gpus.flatMap((id): readonly Gpu[] => state.gpus.filter((gpu) => gpu.id === id));
  const added = [
    { key: gpuIdsLabel, value: gpus.join(",") },
    { key: gpuIndexesLabel, value: known.map(({ index }) => index).join(",") },
  ];
  return { labels: [...(labels?.labels ?? []).filter(({ key }) => !added.some((one) => one.key === key)), ...added] };
}
