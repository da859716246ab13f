import {
  type ContainerVolume,
  err,
  type FetchOwner,
  ok,
  type Result,
  uploadPlaceholder,
  uploadsLabel,
  type UploadTerms,
} from "@mesolite/base";
import type { ContainerInfo, TaskInfo, Volume } from "@mesolite/wire";
import { containerVolumes } from "./docker-spec.ts";

interface Listed {
  readonly uri: string;
  readonly earlier?: readonly string[];
  readonly terms?: UploadTerms;
  readonly uid?: number;
  readonly path?: string;
}

/** Each is a download that a launch may wait for. */
const maxEarlier = 32;

function isUpload({ source }: Volume): boolean {
  return source?.sandbox_path?.path === uploadPlaceholder;
}

export function withoutUploads(container: ContainerInfo): ContainerInfo {
  return { ...container, volumes: container.volumes?.filter((volume) => !isUpload(volume)) };
}

/** Converts the volumes that `withoutUploads` removes. The artifact store decides whether `owner` may read each blob. */
export function uploadedVolumes(
  { container, labels }: Pick<TaskInfo, "container" | "labels">,
  persistent: readonly ContainerVolume[],
  owner: FetchOwner,
): Result<readonly ContainerVolume[]> {
  const wanted = container?.volumes?.filter(isUpload) ?? [];
  if (wanted.length === 0) return ok([]);
  const listed = parsed(labels?.labels?.findLast(({ key }) => key === uploadsLabel)?.value);
  const volumes: ContainerVolume[] = [];
  for (const { container_path, mode, bind_options } of wanted) {
    const { uri, earlier, terms, uid, path } = listed.get(container_path) ?? {};
    if (uri === undefined) return err(`Volume ${container_path}: the label ${uploadsLabel} does not name its files`);
    const source = path === undefined ? undefined : ({ type: "SANDBOX_PATH", sandbox_path: { type: "SELF", path } } as const);
    const mounts = source
      ? containerVolumes([{ container_path, mode, source }], { persistent, sharedDir: undefined, around: undefined })
      : ok([{ containerPath: container_path, readOnly: mode === "RO" }]);
    if (!mounts.ok) return mounts;
    volumes.push(
      ...mounts.value.map((mount) => ({
        ...mount,
        ...(bind_options?.includes("z") && { bindOptions: ["z"] }),
        files: { uri, earlier, terms, uid, owner },
      })),
    );
  }
  return ok(volumes);
}

/** Leaves out invalid entries. The agent uses the hashes in file names. */
function parsed(text = "{}"): ReadonlyMap<string, Listed> {
  const isValid = ({ uri, earlier = [], uid = 0, path = "" }: Listed): boolean =>
    Number.isInteger(uid) &&
    uid >= 0 &&
    [uri, path, ...earlier].every((value) => typeof value === "string") &&
    /^(artifact|https?):\/\/.*\/[0-9a-f]{64}$/.test(uri) &&
    earlier.length <= maxEarlier &&
    earlier.every((hash) => /^[0-9a-f]{64}$/.test(hash));
  try {
    return new Map(Object.entries(JSON.parse(text) as Record<string, Listed>).filter(([, one]) => isValid(one)));
  } catch {
    return new Map();
  }
}
