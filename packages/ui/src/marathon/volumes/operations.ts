import type { VolumeOperation, VolumeOperationRequest } from "@mesolite/api";
import { MarathonClient } from "@mesolite/client";
import { queryOptions } from "@tanstack/react-query";
import { clientOptions, untilCancelled } from "../../shared/http.ts";
import { withSession } from "../../shared/session.ts";
import { uploadFile } from "../upload-file.ts";

/** Marathon may read the backup repository before it responds. */
const marathon = new MarathonClient({ ...clientOptions(".."), timeoutMs: 90_000 });
const activePollMs = 1000;
const idlePollMs = 5000;

export function isActive({ finishedAt }: VolumeOperation): boolean {
  return finishedAt === undefined;
}

export const operations = queryOptions({
  queryKey: ["volumeOperations"],
  queryFn: ({ signal }) => marathon.volumeOperations.list({ signal }),
  refetchInterval: ({ state }) => (state.data?.some(isActive) ? activePollMs : idlePollMs),
});

export const backups = (target: string) =>
  queryOptions({
    queryKey: ["volumeBackups", target],
    queryFn: ({ signal }) => marathon.volumes.backups({ target, signal }),
    gcTime: 0,
  });

export const operationPlan = (request: VolumeOperationRequest) =>
  queryOptions({
    queryKey: ["volumePlan", request],
    queryFn: () => marathon.volumeOperations.start(request, { dryRun: true }),
    gcTime: 0,
  });

export const cancelOperation = (id: string): Promise<unknown> => marathon.volumeOperations.cancel(id);

/** Starts an operation. For an import, also uploads the file, and for an export, hands the download to the browser. */
export async function startOperation(request: VolumeOperationRequest, file: File | undefined): Promise<void> {
  const signal = untilCancelled();
  const [operation] = await marathon.volumeOperations.start(request);
  if (!operation || !["export", "import", "download"].includes(request.kind)) return;
  try {
    await transfer(operation, request, file, signal);
  } finally {
    if (signal.aborted) await cancelOperation(operation.id);
  }
}

async function transfer(
  started: VolumeOperation,
  request: VolumeOperationRequest,
  file: File | undefined,
  signal: AbortSignal,
): Promise<void> {
  let operation = started;
  while (operation.step !== "copying") {
    if (!isActive(operation)) throw new Error(operation.message ?? operation.step);
    await new Promise((resolve) => setTimeout(resolve, activePollMs));
    operation = await marathon.volumeOperations.get(operation.id, { signal });
  }
  const path = `/v2/volume-operations/${operation.id}/content`;
  if (file) await uploadFile(path, file);
  else
    Object.assign(document.createElement("a"), {
      href: withSession(`..${path}`),
      download: request.path?.split("/").at(-1) || `${operation.target.slice(1)}.tar`,
    }).click();
}
