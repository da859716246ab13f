import type { LogSearchResult, TaskSandbox } from "@mesolite/agent";
import { logStreams, maxLogLineBytes } from "@mesolite/base";
import { type AttachedFiles, HttpError, type HttpRequest, type taken } from "@mesolite/net";
import { forEachInSlices } from "@mesolite/runtime";
import { parseLogQuery, sendLogLines } from "@mesolite/service";
import { lineFinder } from "./line-finder.ts";
import { LogCursor, type Search } from "./log-cursor.ts";

/** Each has a buffer of up to 1 MiB. Marathon divides them among its users. */
const maxSearches = 16;

/** Serves GET /files/search. */
export class LogSearches {
  readonly #files: AttachedFiles;
  #running = 0;

  constructor(files: AttachedFiles) {
    this.#files = files;
  }

  async respond(
    request: HttpRequest,
    { sandboxes, keptSinceMs }: LogSearchResult,
    { host, nowMs, mayRead }: { readonly host: string; readonly nowMs: number; readonly mayRead: (path: string) => boolean },
  ): Promise<typeof taken> {
    const query = parseLogQuery(request.query, nowMs);
    if (this.#running >= maxSearches) throw new HttpError(503, "The agent is busy with other searches. Retry later");
    this.#running++;
    try {
      const found = new Map<string, TaskSandbox>();
      await forEachInSlices(
        sandboxes(query.app, query.since ?? 0),
        (one) => void (one && mayRead(one.path) && found.set(one.path, one)),
      );
      const finder = lineFinder(query.grep, query.ignoreCase);
      return await sendLogLines(request.response, query, {}, (context) => {
        if ((query.since ?? 0) < keptSinceMs) context.onGap({ reason: "expired", host, untilMs: keptSinceMs });
        const buffer = Buffer.allocUnsafeSlow(found.size > 0 ? maxLogLineBytes : 0);
        const search: Search = { ...context, files: this.#files, host, query, finder, buffer };
        const streams = query.stream ? [query.stream] : logStreams;
        return [...found.values()].flatMap((sandbox) => streams.map((stream) => new LogCursor(search, sandbox, stream)));
      });
    } finally {
      this.#running--;
    }
  }
}
