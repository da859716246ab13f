/**
 * The engine generates a host name for a Compose service that was launched without one. The agent reports that name, so that the
 * replica keeps it. It is a label of the network, because the master repeats those when Marathon reconciles.
 */
import { networkLabels, taskPropertiesOf } from "@mesolite/base";
import type { TaskRun } from "../state/task-run.ts";

export function withGeneratedHostName(run: TaskRun, value: string | undefined): TaskRun {
  const { network, task } = run;
  if (value === undefined || !network || hasName(network.labels)) return run;
  if (taskPropertiesOf(task.info.labels?.labels).composeService === undefined) return run;
  return { ...run, network: { ...network, labels: [...network.labels, { key: networkLabels.generatedHostName, value }] } };
}

export function hasUnreportedHostName({ network, task }: TaskRun): boolean {
  return hasName(network?.labels) && !hasName(task.statuses.at(-1)?.container_status?.network_infos?.[0]?.labels?.labels);
}

function hasName(labels: readonly { readonly key: string }[] = []): boolean {
  return labels.some(({ key }) => key === networkLabels.generatedHostName);
}
