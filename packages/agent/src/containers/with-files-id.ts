import { type ContainerSpec, jobPriorityLabel, taskPropertiesOf } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";

/** Only Compose users expect the files outside volumes to survive a restart. A run of a service has no successor. */
export function withFilesId(
  spec: ContainerSpec,
  { labels, files_id, run }: Pick<TaskInfo, "labels" | "files_id" | "run">,
): ContainerSpec {
  const { docker, parent, taskId } = spec;
  const isRun = run !== undefined || labels?.labels?.some(({ key }) => key === jobPriorityLabel);
  if (!docker || parent !== undefined || isRun || taskPropertiesOf(labels?.labels).composeService === undefined) return spec;
  // The engine cannot write to a read-only root, which has nothing to keep.
  const isReadOnly = docker.parameters.some(({ key, value }) => key === "read-only" && value !== "false");
  return isReadOnly ? spec : { ...spec, docker: { ...docker, filesId: files_id ?? taskId } };
}
