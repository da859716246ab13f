import type { ApiRequestEvent } from "@mesolite/marathon";

/**
 * Returns the error message for a change that is rejected because the disk is full, or undefined. The store's reserve is small, so it is kept
 * for the changes that stop tasks. The others must be rejected before the core sees them, because a step can't be undone.
 */
export function rejectionOnFullDisk(request: ApiRequestEvent, shortage: string | undefined): string | undefined {
  if (shortage === undefined || onlyRemoves(request)) return undefined;
  return `No space to save state: ${shortage}. Nothing was changed. Free some space; until then, only deletions, task kills and scaling to 0 are accepted`;
}

function onlyRemoves({ method, path, body }: ApiRequestEvent): boolean {
  if (method === "DELETE") return true;
  if (method === "POST") return /^\/v2\/tasks\/delete\/?$|^\/v1\/jobs\/.+\/actions\/stop\/?$/.test(path);
  return path.startsWith("/v2/apps/") && JSON.stringify(body) === '{"instances":0}';
}
