import type { AgentClient, FilePage as Page, ReadFileOptions } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { agentAt, attempt } from "../cluster/request.ts";
import { agentUrl } from "../cluster/credentials.ts";
import type { Task } from "../cluster/task.ts";

/** Maximum size of one read response from an agent. */
export const pageBytes = 65_536;

export type LogName = "stdout" | "stderr";

/**
 * A file in a task's sandbox. A file that does not exist yet reads as empty.
 * @throws LogProblem if no server can be reached
 */
export interface LogFile {
  /** The path in the sandbox. */
  readonly name: string;
  exists(): Promise<boolean>;
  /** For a task log, sizes and offsets count all bytes since the task started, including those in rotated files. */
  size(): Promise<number>;
  /** Reads up to `length` bytes from `offset`. The default and maximum length is 64 KiB. */
  read(offset: number, length?: number, options?: Pick<ReadFileOptions, "times">): Promise<LogPage>;
  /** Returns the offset before which all lines of a task log are known to be older than the time. */
  startSince(timeMs: number): Promise<number>;
  /**
   * Returns the file's current content from `offset` on, and the offset of the first returned byte.
   * @param offset "archive" also accepts a directory that the container has left
   */
  download(offset?: number | "archive"): Promise<{
    readonly isMissing?: true;
    readonly isArchive?: true;
    readonly start: number;
    readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  }>;
}

export interface LogPage {
  readonly text: string;
  /** Where to read next: 0 for a file that was truncated. */
  readonly next: number;
  /** Bytes between the requested offset and `text` that log rotation has deleted. */
  readonly deletedBytes?: number;
  /** The time of each line in `text`, if it was requested and the agent records times. */
  readonly times?: Page["times"];
}

export class LogProblem extends Error {
  override readonly name = "LogProblem";
  /** Whether the caller lacks the permission to read the log. */
  readonly isForbidden: boolean;

  constructor(message: string | undefined, isForbidden = false) {
    super(message);
    this.isForbidden = isForbidden;
  }
}

/**
 * Returns the URLs of an agent in the order in which to try them. The proxies of the master and Marathon come first, so that the
 * client needs no route to the agents. The agent's own address is needed if neither can proxy the request, as with Apache Mesos.
 */
export function agentUrls(
  { agentId, agentAddress }: Pick<Task, "agentId" | "agentAddress">,
  { master, marathon }: Partial<Addresses>,
): readonly string[] {
  const proxies = [master, marathon].flatMap((server) =>
    server === undefined ? [] : [`${server}/agents/${encodeURIComponent(agentId)}`],
  );
  return agentAddress === undefined ? proxies : [...proxies, agentUrl(master ?? "", agentAddress)];
}

export function logFile(
  task: Pick<Task, "id" | "frameworkId" | "executorId" | "container" | "sandbox" | "agentId" | "agentAddress">,
  name: string,
  addresses: Partial<Addresses>,
): LogFile {
  const { id, frameworkId, executorId, container } = task;
  // A task in a task group has its own sandbox, which is linked from the executor's sandbox at this path.
  const subdirectory = container?.parent ? `/tasks/${id}` : "";
  const path = `${task.sandbox ?? `/frameworks/${frameworkId}/executors/${executorId}/runs/latest${subdirectory}`}/${name}`;
  let sources = agentUrls(task, addresses).map((url) => agentAt(url));

  /** Tries each source in turn. The source that has the file is tried first for later requests. */
  const first = async <T>(request: (source: AgentClient) => Promise<T>): Promise<T | undefined> => {
    const problems: { readonly message: string; readonly isForbidden: boolean }[] = [];
    for (const source of sources) {
      const outcome = await attempt(request(source));
      if (outcome.kind === "failed") problems.push(outcome);
      if (outcome.kind !== "found") continue;
      sources = [source, ...sources.filter((other) => other !== source)];
      return outcome.value;
    }
    if (problems.length === sources.length) throw new LogProblem(problems[0]?.message, problems[0]?.isForbidden);
    return undefined;
  };
  const page = (offset: number, length: number, options?: ReadFileOptions): Promise<Page | undefined> =>
    first((source) => source.readFile(path, offset, length, options));
  const size = async (): Promise<number> => (await page(-1, 0))?.offset ?? 0;

  return {
    name,
    exists: async () => (await page(-1, 0)) !== undefined,
    size,
    read: async (offset, maxLength = pageBytes, options) => {
      const found = await page(offset, maxLength, options);
      // Keep the offset if the file is missing. The file may still exist, because an agent that is restarting reports its files
      // as missing.
      if (found === undefined) return { text: "", next: offset };
      if (found.offset < offset) return { text: "", next: 0 };
      if (!found.data.includes("\uFFFD")) return pageOf(offset, found, Buffer.byteLength(found.data));
      // The data contains invalid UTF-8 or a split character, so the number of bytes read cannot be computed from the text. Read
      // again, and this time request a range that ends within the file. The number of bytes read then equals the length of the
      // range.
      const end = Math.min(found.offset + maxLength, await size());
      const exact = end > found.offset ? await page(found.offset, end - found.offset, options) : undefined;
      if (exact === undefined) return { text: "", next: offset };
      if (exact.offset !== found.offset) return pageOf(offset, { offset: exact.offset, data: "" }, 0);
      return wholeCharacters(pageOf(offset, exact, end - exact.offset), end - exact.offset);
    },
    startSince: async (sinceMs) => {
      const [oldest, found] = [await page(0, 0), await page(0, 0, { sinceMs })];
      // Start at 0 if the period may begin in a deleted file, so that the first read reports the deleted bytes.
      return found === undefined || found.offset === oldest?.offset ? 0 : found.offset;
    },
    download: async (offset = 0) => {
      const query = offset === "archive" ? { path, archive: true } : { path, offset };
      const response = await first(({ connection }) => connection.open("GET", "/files/download", { query }));
      return {
        start: Number(response?.headers["x-start-offset"] ?? 0),
        chunks: response?.body ?? [],
        ...(!response && { isMissing: true }),
        ...(response?.headers["content-type"] === "application/x-tar" && { isArchive: true }),
      };
    },
  };
}

/** @param length the size of the page's data in the file, in bytes */
function pageOf(requested: number, { offset, data, times }: Page, length: number): LogPage {
  return {
    text: data,
    next: offset + length,
    ...(times && { times }),
    ...(offset > requested && { deletedBytes: offset - requested }),
  };
}

/** Defers a character that is split at the end of the page to the next page. */
function wholeCharacters(page: LogPage, length: number): LogPage {
  const text = page.text.replace(/\uFFFD$/, "");
  const cut = length - Buffer.byteLength(text);
  return text !== "" && cut > 0 && cut < 4 ? { ...page, text, next: page.next - cut } : page;
}

/**
 * Returns the offset at which the last `lines` lines start, considering only the first `size` bytes of the file. It reads
 * backwards one page at a time. Returns 0 if there are fewer lines.
 */
export async function startOfLines(file: LogFile, lines: number, size: number): Promise<number> {
  if (lines === 0) return size;
  let end = size;
  let left = lines;
  // A trailing line break terminates the last line and does not start a new one.
  let isCounted = true;
  // The first byte that log rotation has not deleted.
  let first = 0;
  while (end > first) {
    const begin = Math.max(first, end - pageBytes);
    const { text, deletedBytes }: LogPage = await file.read(begin, end - begin);
    if (deletedBytes !== undefined) {
      first = begin + deletedBytes;
      continue;
    }
    let at: number = isCounted && text.endsWith("\n") ? text.length - 1 : text.length;
    const last: number = at;
    while (at > 0) {
      at = text.lastIndexOf("\n", at - 1);
      if (at >= 0 && --left === 0) return end - Buffer.byteLength(text.slice(at + 1));
    }
    // Make the next page, which precedes this one in the file, end after a line break or at least on a character boundary.
    const firstBreak = text.indexOf("\n");
    isCounted = firstBreak >= 0 && firstBreak < last;
    end = isCounted ? end - Buffer.byteLength(text.slice(firstBreak + 1)) : begin + cutAtStart(text);
    if (begin === first) break;
  }
  return 0;
}

/** Counts the leading bytes that belong to a character that started on the previous page. Each is decoded as one U+FFFD. */
function cutAtStart(text: string): number {
  return /^\uFFFD{0,3}/.exec(text)![0].length;
}
