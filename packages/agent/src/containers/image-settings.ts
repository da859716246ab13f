import { type ContainerSpec, type DockerSpec, isStoredImage, taskPropertiesOf } from "@mesolite/base";
import type { FrameworkInfo, TaskInfo } from "@mesolite/wire";
import { fetchOwnerOf } from "./container-spec.ts";

/** The label has an ID for each agent that Marathon asks about an image. */
const maxImageIds = 50;

/** Adds what the containerizer needs to choose the image of a task or executor, and to check its access to that image. */
export function withImageSettings(
  spec: ContainerSpec,
  { labels }: Pick<TaskInfo, "labels">,
  framework: FrameworkInfo,
): ContainerSpec {
  const { docker, frameworkId, executorId } = spec;
  if (!docker) return spec;
  const added = (settings: Partial<DockerSpec>): ContainerSpec => ({ ...spec, docker: { ...docker, ...settings } });
  if (isStoredImage(docker.image)) return added({ owner: fetchOwnerOf({ framework, frameworkId, executorId }) });
  const ids = taskPropertiesOf(labels?.labels).imageId?.match(/sha256:[0-9a-f]{64}/g);
  return ids ? added({ imageIds: [...new Set(ids)].slice(0, maxImageIds) }) : spec;
}
