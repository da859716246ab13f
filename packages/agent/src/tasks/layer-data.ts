import { layerDataLabel, taskPropertiesOf } from "@mesolite/base";
import type { LayerDataFound } from "../state/event.ts";
import type { Turn } from "../state/turn.ts";
import { reportStillRunning, save } from "../updates/task-report.ts";

/** Reports data outside the volumes of a Compose service. Only Compose users expect such files to survive a restart. */
export function onLayerDataFound(turn: Turn, { containerId, directory = "" }: LayerDataFound): void {
  const run = turn.state.containers.get(containerId);
  if (run?.kind !== "command" || run.phase !== "running" || run.kill) return;
  if (taskPropertiesOf(run.task.info.labels?.labels).composeService === undefined) return;
  const labels = { labels: [{ key: layerDataLabel, value: directory }] };
  save(turn, reportStillRunning(turn, run, { reason: "REASON_RECONCILIATION", labels }));
}
