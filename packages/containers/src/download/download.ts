/** Gets one http(s) resource into a file. */
import type { IncomingMessage } from "node:http";
import { type FileHandle, rm } from "node:fs/promises";
import { redactUrlIn } from "@mesolite/base";
import { type AskOptions, credentialsIn, httpAnswer } from "./http-answer.ts";
import { openTarget } from "./open-target.ts";

export interface DownloadOptions extends AskOptions {
  readonly signal: AbortSignal;
  /** Asked before more than it gave last is written: `bytes` in all are needed, `wanted` would be good. */
  readonly room?: (bytes: number, wanted: number) => Promise<number>;
}

/** The cache has no room for it. */
export class NoRoom extends Error {
  readonly code = "NO_ROOM"; // As errors of the system have: a reason that needs no other.
}

/** What curl allows by default is 50; nobody needs more than a few. */
const maxRedirects = 10;

/**
 * @returns bytes written
 * @throws with a sentence, when there was no status 200 or the transfer broke off; `file` is gone then
 */
export async function download(url: string, file: string, options: DownloadOptions): Promise<number> {
  const answer = await follow(url, options);
  const stop = (): void => void answer.destroy(options.signal.reason as Error);
  options.signal.addEventListener("abort", stop, { once: true });
  const target = await openTarget(file);
  try {
    return await save(answer, target, options);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  } finally {
    options.signal.removeEventListener("abort", stop);
    answer.destroy();
    await target.close();
  }
}

async function follow(url: string, options: DownloadOptions): Promise<IncomingMessage> {
  let current = new URL(url);
  let credentials = credentialsIn(current);
  for (let hop = 0; hop <= maxRedirects; hop++) {
    const answer = await httpAnswer(current, credentials, options);
    if (answer.statusCode === 200) return answer;
    answer.destroy(); // Its body may have no end.
    const { location } = answer.headers;
    if (![301, 302, 303, 307, 308].includes(answer.statusCode ?? 0) || location === undefined)
      throw new Error(`the server responded with status ${answer.statusCode} instead of 200`);
    if (!URL.canParse(location, current.href))
      throw new Error(`the server redirected to "${redactUrlIn(location, location)}", which is not a valid URL`);
    const next = new URL(location, current);
    if (next.protocol !== "http:" && next.protocol !== "https:")
      throw new Error(`the server redirected to the unsupported scheme ${next.protocol}`);
    // Another server must not learn them.
    credentials = credentialsIn(next) ?? (next.origin === current.origin ? credentials : undefined);
    current = next;
  }
  throw new Error(`the server redirected more than ${maxRedirects} times`);
}

async function save(answer: IncomingMessage, target: FileHandle, options: DownloadOptions): Promise<number> {
  const length = answer.headers["content-length"];
  const announced = length === undefined ? undefined : Number(length);
  const progress = { bytes: 0 };
  const watch = watchSpeed(answer, progress, options.stallTimeoutMs);
  let granted = options.room ? 0 : Number.POSITIVE_INFINITY;
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      const bytes = progress.bytes + chunk.length;
      if (bytes > granted) {
        const needed = Math.max(bytes, announced ?? 0);
        granted = (await options.room?.(needed, announced ?? 2 * bytes)) ?? 0;
        if (granted < needed) throw new NoRoom();
      }
      for (let at = 0; at < chunk.length;) at += (await target.write(chunk, at)).bytesWritten;
      progress.bytes = bytes;
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error;
    const end = announced === undefined ? "the download was complete" : `all ${announced} bytes were received`;
    throw new Error(`the connection was closed before ${end}`, { cause: error });
  } finally {
    clearInterval(watch);
  }
  return progress.bytes;
}

/** As Mesos: less than a byte a second, all through the time that a download may stand still, is standing still. */
function watchSpeed(answer: IncomingMessage, progress: { readonly bytes: number }, stallTimeoutMs: number): NodeJS.Timeout {
  let before = 0;
  return setInterval(() => {
    const got = progress.bytes - before;
    before = progress.bytes;
    if (got >= stallTimeoutMs / 1000) return;
    const what = got === 0 ? "nothing" : `only ${got} bytes`;
    answer.destroy(new Error(`the server sent ${what} for ${stallTimeoutMs / 1000} s (--fetcher_stall_timeout)`));
  }, stallTimeoutMs);
}
