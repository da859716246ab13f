import type { Team } from "@mesolite/api";
import { blobPath } from "@mesolite/base";
import { ClientError, clusterApiPath, ImageClient } from "@mesolite/client";
import type { ConvertedProject, MountInput } from "@mesolite/compose";
import { ifAvailable, marathonAt } from "../cluster/request.ts";
import { diskFiles } from "./disk-files.ts";

/** Finds out which kinds of mounts the cluster offers to a project. */
export async function mountInputFor({ group, paths, input }: ConvertedProject, marathon: string): Promise<MountInput> {
  if (input.localFiles !== "deferred") return {};
  const { connection } = marathonAt(marathon);
  const [hasStore, listed] = await Promise.all([
    paths.length === 0 ||
      new ImageClient(connection).missingBlobs([blobPath(group.id, "0".repeat(64))]).then(() => true, mayHaveStore),
    JSON.stringify(group).includes('"dvdi"')
      ? ifAvailable(connection.get<{ teams?: readonly Partial<Team>[] }>(`${clusterApiPath}/teams`))
      : undefined,
  ]);
  const policy = listed?.teams?.find(({ name }) => name === group.id.split("/")[1])?.policy;
  const externalVolumes = policy && (policy.external_volumes ?? []);
  return { localFiles: hasStore ? diskFiles : undefined, externalVolumes };
}

/** A viewer may plan without access to the store, and the upload reports any other failure. */
function mayHaveStore(error: unknown): boolean {
  return !(
    error instanceof ClientError &&
    (error.code === "featureDisabled" || (error.isDeclined && [404, 405].includes(error.status)))
  );
}
