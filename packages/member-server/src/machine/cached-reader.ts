import { lstat } from "node:fs/promises";
import { minAgeMs } from "@mesolite/service";

/** The member daemon polls about 25 files. Larger files are always read, and one file too many empties the cache. */
const maxFiles = 64;
const maxFileBytes = 64 * 1024;

type Reader = (path: string) => Promise<Buffer>;

/** Wraps `read`, so that polling an unchanged file takes one system call instead of six. */
export function cachedReader(read: Reader, nowMs: () => number = Date.now): Reader {
  const cache = new Map<string, { readonly signature: string; readonly content: Uint8Array }>();
  return async (path) => {
    const settledMs = nowMs() - minAgeMs;
    const stats = await lstat(path).catch(() => undefined);
    if (!stats?.isFile() || stats.ctimeMs > settledMs) return read(path);
    const signature = `${stats.dev} ${stats.ino} ${stats.size} ${stats.ctimeMs}`;
    const known = cache.get(path);
    if (known?.signature === signature) return Buffer.from(known.content);
    const content = await read(path);
    if (cache.size >= maxFiles) cache.clear();
    if (content.length <= maxFileBytes) cache.set(path, { signature, content: new Uint8Array(content) });
    return content;
  };
}
