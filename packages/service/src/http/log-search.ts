/** The shared parts of the log searches of an agent and of Marathon: the query, the merge and the response. */
import { once, setMaxListeners } from "node:events";
import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { LogGap, LogLine, LogQuery, LogRecord } from "@mesolite/api";
import { logPattern, SlowPatternError } from "@mesolite/api/log-pattern";
import { errorMessage } from "@mesolite/base/error-message";
import { AgentClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { agentAuthorization, clusterUrl, HttpError, responseSignal, taken } from "@mesolite/net";

const maxPatternLength = 500;
const maxGaps = 100;
const maxRecord = { lines: 500, chars: 64 * 1024 };
const heartbeatMs = 2_000;
/** Also ends the search of a client that has stopped reading. */
const maxSearchMs = 30 * 60_000;

/** @throws HttpError 400 */
export function parseLogQuery(query: URLSearchParams, nowMs: number): LogQuery & { readonly until: number } {
  const numberOf = (name: string): number | undefined => {
    const text = query.get(name);
    if (text !== null && !/^\d{1,15}$/.test(text)) throw new HttpError(400, `${name} must be a whole number`);
    return text === null ? undefined : Number(text);
  };
  const [app, grep, stream] = ["app", "grep", "stream"].map((name) => query.get(name) || undefined);
  if (app === undefined) throw new HttpError(400, "The parameter app is missing: add ?app=/my/app");
  if (stream !== undefined && stream !== "stdout" && stream !== "stderr")
    throw new HttpError(400, "stream must be stdout or stderr");
  if ((grep?.length ?? 0) > maxPatternLength || grep?.includes("\n"))
    throw new HttpError(400, `The pattern must be one line of at most ${maxPatternLength} characters`);
  try {
    logPattern(grep);
  } catch (error) {
    throw new HttpError(400, `${errorMessage(error)}. To find a special character itself, put \\ before it`);
  }
  return {
    app: `/${app.split("/").filter(Boolean).join("/")}`,
    since: numberOf("since"),
    until: numberOf("until") ?? nowMs,
    last: numberOf("last"),
    ignoreCase: query.get("ignoreCase") === "true",
    grep,
    stream,
  };
}

/** Lines in the order of the search. */
export interface LineSource {
  /** No further line comes before this time in that order, so the source is not read until the merge gets there. */
  readonly fromMs?: number | undefined;
  /** Returns undefined at the end. @throws SlowPatternError, and nothing else */
  next(): Promise<readonly LogLine[] | undefined>;
}

export interface SearchContext {
  /** Aborted when the response has ended. */
  readonly signal: AbortSignal;
  readonly onGap: (gap: LogGap) => void;
}

/** Responds with the merged lines of the sources. It holds one batch of each source whose period has begun. */
export async function sendLogLines(
  response: ServerResponse,
  { last }: LogQuery,
  first: LogRecord,
  sourcesOf: (context: SearchContext) => readonly LineSource[],
): Promise<typeof taken> {
  const signal = responseSignal(response);
  setMaxListeners(0, signal);
  const gaps: LogGap[] = [];
  let lines: LogLine[] = [];
  let [left, chars, gapCount] = [last ?? Infinity, 0, 0];
  const flush = (more?: LogRecord): void => {
    response.write(
      `${JSON.stringify({ ...more, ...(lines.length > 0 && { lines }), ...(gaps.length > 0 && { gaps: gaps.splice(0) }) })}\n`,
    );
    [lines, chars] = [[], 0];
  };
  const onGap = (gap: LogGap): void => void ((gap.taskId === undefined || gapCount++ < maxGaps) && gaps.push(gap));
  response.writeHead(200, { "Content-Type": "application/x-ndjson", "Cache-Control": "no-store" });
  flush(first);
  const heartbeat = setInterval(() => response.writableNeedDrain || flush(), heartbeatMs);
  const deadline = setTimeout(() => response.destroy(), maxSearchMs);
  try {
    for await (const line of merged(left > 0 ? sourcesOf({ signal, onGap }) : [], last === undefined ? 1 : -1, signal)) {
      chars += line.text.length;
      lines.push(line);
      if (--left === 0) break;
      if (lines.length < maxRecord.lines && chars < maxRecord.chars) continue;
      flush();
      await (response.writableNeedDrain ? once(response, "drain", { signal }).catch(() => {}) : nextTurn());
    }
    flush({ isLast: true });
  } catch (error) {
    if (!(error instanceof SlowPatternError)) throw error;
    flush({ error: { code: "patternTooSlow", message: error.message } });
  } finally {
    clearInterval(heartbeat);
    clearTimeout(deadline);
    response.end();
  }
  return taken;
}

interface Head {
  readonly source: LineSource;
  /** The next line is the last one. */
  lines: LogLine[];
  key: number;
}

async function* merged(sources: readonly LineSource[], direction: 1 | -1, signal: AbortSignal): AsyncGenerator<LogLine> {
  const keyOf = (timeMs: number | undefined): number => (timeMs === undefined ? -Number.MAX_VALUE : direction * timeMs);
  const heads = sources.map((source): Head => ({ source, lines: [], key: keyOf(source.fromMs) })).sort((a, b) => b.key - a.key);
  for (let head = heads.pop(); head && !signal.aborted; head = heads.pop()) {
    const line = head.lines.pop();
    if (line) yield line;
    else {
      const batch = await head.source.next();
      if (!batch) continue;
      head.lines = batch.toReversed();
    }
    head.key = keyOf(head.lines.at(-1)?.atMs ?? head.source.fromMs);
    let [low, high] = [0, heads.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (heads[middle]!.key >= head.key) low = middle + 1;
      else high = middle;
    }
    heads.splice(low, 0, head);
  }
}

/** Starts a search on the agent at `host:port`. */
export function searchAgent(
  address: string,
  given: string | undefined,
  options: Parameters<AgentClient["logs"]>[0],
): ReturnType<AgentClient["logs"]> {
  const url = clusterUrl(address);
  const authorization = agentAuthorization(given, url);
  const headers: Record<string, string> = authorization === undefined ? {} : { Authorization: authorization };
  return new AgentClient({
    url,
    timeoutMs: 4 * heartbeatMs,
    transport: (request) => nodeTransport({ ...request, headers }),
  }).logs(options);
}
