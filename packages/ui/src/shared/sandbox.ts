import { MasterClient } from "@mesolite/client";
import { clientOptions } from "./http.ts";

/** One entry of the agent's /files/browse answer. The last part of its path is its name, see `FileName`. */
export interface SandboxFile {
  readonly path: string;
  readonly nlink: number;
  readonly size: number;
  /** Seconds since the epoch. */
  readonly mtime: number;
  readonly mode: string;
  readonly uid: string;
  readonly gid: string;
}

/** A part of a folder, in the order of its names; of a file the file itself. */
export interface FolderPage {
  /** How many entries there are in all. */
  readonly total: number;
  readonly entries: readonly SandboxFile[];
}

export interface PageOf {
  readonly offset: number;
  readonly limit: number;
  /** Only names that contain this text; "" for all. */
  readonly contains: string;
}

/** Where an executor's sandbox is, as the agent's virtual path: its newest, or that of one container. A command task's executor has the task's id. */
export function sandboxPath(frameworkId: string, executorId: string, run = "latest"): string {
  return `/frameworks/${frameworkId}/executors/${executorId}/runs/${run}`;
}

/**
 * Files of an agent, asked through the daemon that serves this page, so that a browser needs no route to the agent.
 * @param base where the page's daemon answers, relative to the page ("./" for the master, "../" for Marathon)
 */
export function sandboxFiles(base: string, agentId: string): SandboxFiles {
  const { connection } = new MasterClient(clientOptions(base)); // Marathon has the same routes for files.
  const route = (name: string): string => `/agents/${encodeURIComponent(agentId)}/files/${name}`;
  const url = (name: string, query: Record<string, string>): string =>
    `${base}${route(name).slice(1)}?${new URLSearchParams(query)}`;
  return {
    browse: async (path, page, signal) => {
      const { offset, limit, contains } = page;
      const query = { path, offset, limit, contains: contains || undefined };
      const answer = await connection.get<FolderPage | readonly SandboxFile[]>(route("browse"), { query, signal });
      return "total" in answer ? answer : pageOfAll(answer, page);
    },
    read: (path, offset, length, signal) => connection.get(route("read"), { query: { path, offset, length }, signal }),
    downloadUrl: (path) => url("download", { path }),
    logDownloadUrl: (path) => url("download", { path, offset: "0" }),
  };
}

export interface SandboxFiles {
  browse(path: string, page: PageOf, signal?: AbortSignal): Promise<FolderPage>;
  /** Offset -1 answers the file's size as `offset` and no data. */
  read(path: string, offset: number, length: number, signal?: AbortSignal): Promise<{ offset: number; data: string }>;
  downloadUrl(path: string): string;
  /** Like `downloadUrl`, but a task log includes its rotated files. */
  logDownloadUrl(path: string): string;
}

/** Agents of the original know no pages, and answer everything. */
export function pageOfAll(all: readonly SandboxFile[], { offset, limit, contains }: PageOf): FolderPage {
  const wanted = contains.toLowerCase();
  const found = all.filter((file) => baseName(file.path).toLowerCase().includes(wanted));
  return { total: found.length, entries: found.slice(offset, offset + limit) };
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
