/**
 * One GET of an address that a stranger's task answers. Taken is what curl takes: other 1xx answers first, lines that end with a bare LF,
 * long headers.
 */
import { type IncomingHttpHeaders, type IncomingMessage, request as requestHttp, type RequestOptions } from "node:http";
import { request as requestHttps } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { endWithBareLineFeeds } from "../bare-line-feeds.ts";

export interface GetAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Its beginning, at most `keepBytes` of it. */
  readonly body: Buffer;
}

export interface BodyWish {
  readonly keepBytes: number;
  /** An answer that never ends is none: the rest is read, too, and thrown away. */
  readonly toItsEnd: boolean;
}

/** As curl's. */
const maxHeaderSize = 300 * 1024;
/** From here on a body is read at some 60 MB/s at most, so that one without end does not take the whole process's time. */
const unhurriedBytes = 1024 * 1024;

/** Failed after the status was known: the body broke off, or did not end before the signal. */
export class BodyError extends Error {
  override readonly name = "BodyError";
  readonly status: number;

  constructor(status: number, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
    this.status = status;
  }
}

/**
 * One connection a request: a kept one would hide that a server stopped accepting. Certificates are not verified: a check is about life.
 * @throws BodyError, or the connection's error when no status came
 */
export async function httpGet(url: URL, signal: AbortSignal, { keepBytes, toItsEnd }: BodyWish): Promise<GetAnswer> {
  const answer = await ask(url, signal);
  const { statusCode: status = 0, headers } = answer;
  const kept: Buffer[] = [];
  let bytes = 0;
  if (keepBytes === 0 && !toItsEnd) {
    answer.on("error", () => undefined).destroy();
    return { status, headers, body: Buffer.alloc(0) };
  }
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      if (bytes < keepBytes) kept.push(chunk.subarray(0, keepBytes - bytes));
      bytes += chunk.length;
      if (bytes >= keepBytes && !toItsEnd) break; // Which closes the connection.
      if (bytes > unhurriedBytes) await sleep(1);
    }
    // A body without a length ends with its connection, also when that was cut here.
    signal.throwIfAborted();
  } catch (error) {
    throw new BodyError(status, error);
  }
  return { status, headers, body: Buffer.concat(kept) };
}

function ask(url: URL, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options: RequestOptions = {
      agent: false,
      signal,
      headers: { accept: "*/*", "user-agent": "Mesolite" },
      insecureHTTPParser: true,
      maxHeaderSize,
    };
    const sent =
      url.protocol === "https:" ? requestHttps(url, { ...options, rejectUnauthorized: false }) : requestHttp(url, options);
    sent.on("response", (answer) => {
      endWithBareLineFeeds(answer);
      resolve(answer);
    });
    // 101 is a last answer, too, though it was not asked for.
    sent.on("upgrade", (answer, socket) => {
      socket.destroy();
      resolve(answer);
    });
    sent.on("error", reject);
    sent.on("close", () => reject(new Error("the connection was closed without a response")));
    sent.end();
  });
}
