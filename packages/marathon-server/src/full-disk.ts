import type { ApiRequestEvent } from "@mesolite/marathon";

/**
 * Returns an error message if the request must be rejected because the disk is full, or undefined otherwise. The store's reserved
 * disk space is small, so it is kept for requests that stop tasks. Other changes must be rejected before the core sees them,
 * because the core cannot undo a change that it has processed.
 */
export function rejectionOnFullDisk(request: ApiRequestEvent, shortage: string | undefined): string | undefined {
  if (shortage === undefined || onlyRemoves(request)) return undefined;
  return `No space to save state: ${shortage}. Nothing was changed. Free some disk space. Until then, Marathon accepts only deletions, task kills and scaling to 0`;
}

function onlyRemoves({ method, path, body }: ApiRequestEvent): boolean {
  if (method === "DELETE") return true;
  if (method === "POST")
    return /^\/v2\/(tasks\/delete|earlier-values\/destroy)\/?$|^\/v1\/jobs\/.+\/actions\/stop\/?$/.test(path);
  return path.startsWith("/v2/apps/") && JSON.stringify(body) === '{"instances":0}';
}
