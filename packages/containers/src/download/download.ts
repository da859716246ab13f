/** Downloads one HTTP or HTTPS resource to a file. */
import type { IncomingMessage } from "node:http";
import { type FileHandle, rm } from "node:fs/promises";
import { redactUrlIn } from "@mesolite/base";
import { credentialsIn } from "@mesolite/net/proxies";
import type { OnBytes } from "../download-progress.ts";
import { type HttpRequestOptions, httpRequest } from "./http-request.ts";
import { openTarget } from "./open-target.ts";

export interface DownloadOptions extends HttpRequestOptions {
  readonly signal: AbortSignal;
  readonly onBytes?: OnBytes;
  /**
   * Reserves space in the fetcher cache. Called whenever the next write would exceed the space reserved so far. `bytes` is the
   * total size that the download needs now, and `wanted` is the total size that it would like to reserve. Returns the total size
   * granted.
   */
  readonly room?: (bytes: number, wanted: number) => Promise<number>;
}

/** The download does not fit in the cache. */
export class CacheFullError extends Error {
  readonly code = "NO_ROOM"; // This error needs a code, because `guardDisk` may report any error without a code as a full disk.
}

/** The maximum number of redirects. curl's default is 50, but real servers need only a few. */
const maxRedirects = 10;

/**
 * @returns the number of bytes written
 * @throws an error with a user-facing message if the status is not 200 or the transfer is interrupted. A partially written `file`
 * is removed.
 */
export async function download(url: string, file: string, options: DownloadOptions): Promise<number> {
  const response = await followRedirects(url, options);
  const stop = (): void => void response.destroy(options.signal.reason as Error);
  options.signal.addEventListener("abort", stop, { once: true });
  const target = await openTarget(file);
  try {
    return await save(response, target, options);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  } finally {
    options.signal.removeEventListener("abort", stop);
    response.destroy();
    await target.close();
  }
}

async function followRedirects(url: string, options: DownloadOptions): Promise<IncomingMessage> {
  let current = new URL(url);
  let credentials = credentialsIn(current);
  for (let hop = 0; hop <= maxRedirects; hop++) {
    const response = await httpRequest(current, credentials, options);
    if (response.statusCode === 200) return response;
    response.destroy(); // Do not read the body, because it may be endless.
    const { location } = response.headers;
    if (![301, 302, 303, 307, 308].includes(response.statusCode ?? 0) || location === undefined)
      throw new Error(`the server responded with status ${response.statusCode} instead of 200`);
    if (!URL.canParse(location, current.href))
      throw new Error(`the server redirected to "${redactUrlIn(location, location)}", which is not a valid URL`);
    const next = new URL(location, current);
    if (next.protocol !== "http:" && next.protocol !== "https:")
      throw new Error(`the server redirected to the unsupported scheme ${next.protocol}`);
    // Do not leak the credentials to another origin.
    credentials = credentialsIn(next) ?? (next.origin === current.origin ? credentials : undefined);
    current = next;
  }
  throw new Error(`the server redirected more than ${maxRedirects} times`);
}

async function save(response: IncomingMessage, target: FileHandle, options: DownloadOptions): Promise<number> {
  const length = response.headers["content-length"];
  const announced = length === undefined ? undefined : Number(length);
  const progress = { bytes: 0 };
  const watch = watchSpeed(response, progress, options.stallTimeoutMs);
  let granted = options.room ? 0 : Number.POSITIVE_INFINITY;
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      const bytes = progress.bytes + chunk.length;
      if (bytes > granted) {
        const needed = Math.max(bytes, announced ?? 0);
        granted = (await options.room?.(needed, announced ?? 2 * bytes)) ?? 0;
        if (granted < needed) throw new CacheFullError();
      }
      for (let at = 0; at < chunk.length;) at += (await target.write(chunk, at)).bytesWritten;
      progress.bytes = bytes;
      options.onBytes?.(bytes, announced);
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

/** As in Mesos, a download is stalled if it averages less than one byte per second over the stall timeout. */
function watchSpeed(response: IncomingMessage, progress: { readonly bytes: number }, stallTimeoutMs: number): NodeJS.Timeout {
  let before = 0;
  return setInterval(() => {
    const got = progress.bytes - before;
    before = progress.bytes;
    if (got >= stallTimeoutMs / 1000) return;
    const what = got === 0 ? "nothing" : `only ${got} bytes`;
    response.destroy(new Error(`the server sent ${what} for ${stallTimeoutMs / 1000} s (--fetcher_stall_timeout)`));
  }, stallTimeoutMs);
}
