import { readlink } from "node:fs/promises";
import { StartError } from "@mesolite/runtime";
import { volumeDirectories } from "./repair-checkpoint.ts";

/** Mesolite cannot read the checkpoint of an Apache Mesos agent, so the cluster would lose its volumes. @throws StartError */
export async function rejectApacheVolumes(workDir: string): Promise<void> {
  const link = `${workDir}/meta/slaves/latest`;
  // Unlike Mesolite, Apache Mesos links to a path.
  if (!(await readlink(link).catch(() => "")).includes("/")) return;
  const [volume] = await volumeDirectories(workDir);
  if (volume !== undefined)
    throw new StartError(
      `agent: ${workDir}/volumes/roles has persistent volumes of an Apache Mesos agent, such as ${volume}, which Mesolite cannot offer. Start that agent again. To continue without the volumes and keep their files, remove the link ${link}`,
    );
}
