import { blobPath } from "@mesolite/base";

interface WithFiles {
  readonly id: string;
  readonly container?: {
    readonly volumes: readonly { readonly containerPath: string; readonly files?: { readonly sha256: string } }[];
  };
}

/** Returns the artifact paths of the uploaded files that a definition mounts. */
export function fileBlobsOf({ id, container }: WithFiles): readonly string[] {
  return container?.volumes.flatMap(({ files }) => (files ? blobPath(id, files.sha256) : [])) ?? [];
}
