import type { ArtifactList } from "@mesolite/api";
import { marathonAt, required } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

/** Marathon may wait for a replica that does not respond. */
export const artifactTimeoutMs = 30_000;

/** Accepts `a/b`, `/a/b/` and `artifact:///a/b`, and returns `/a/b`. The root is "". */
export function storePath(given: string): string {
  if (given === "") throw new CommandError("The path of an artifact must not be empty");
  return `/${given.replace(/^artifact:\/\//i, "")}`.replace(/\/+/g, "/").replace(/\/$/, "");
}

/** Reads all pages of the list. */
export async function readArtifacts(marathon: string, path: string): Promise<ArtifactList> {
  const { connection } = marathonAt(marathon, artifactTimeoutMs);
  const page = (after?: string): Promise<ArtifactList> =>
    required(connection.get<ArtifactList>("/v2/artifacts", { query: { path, after } }), ({ code, status, server, message }) =>
      code !== "featureDisabled" && (status === 404 || status === 405)
        ? `${server} cannot list artifacts: it is Apache Marathon`
        : message,
    );
  let list = await page();
  while (list.next !== undefined) {
    const more = await page(list.next);
    list = { ...more, artifacts: list.artifacts.concat(more.artifacts) };
  }
  return list;
}

/** Waits for a request about one file. @throws CommandError */
export function artifactRequest<T>(path: string, request: Promise<T>): Promise<T> {
  return required(request, ({ message }) => `${path}: ${message}`);
}

/** Reports the failure of a system call without a stack trace. */
export function failOnFile(error: NodeJS.ErrnoException): never {
  throw error.syscall === undefined ? error : new CommandError(error.message);
}

export function filesText(count: number): string {
  return count === 1 ? "1 file" : `${count} files`;
}
