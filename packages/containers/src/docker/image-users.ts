import { within } from "../deadline.ts";
import { type Engine, EngineError } from "./engine.ts";

/** Only this many bytes of `/etc/passwd` are read. */
const maxArchiveBytes = 1024 * 1024;
const timeoutMs = 60_000;
const tarHeaderBytes = 512;

/**
 * Reads `/etc/passwd` from a created container. Returns user ids by name, or an empty map if the image has no such file.
 * @throws EngineError
 */
export async function imageUsers(engine: Engine, container: string, cancel: AbortSignal): Promise<ReadonlyMap<string, number>> {
  const archive = await within(timeoutMs, (signal) => readArchive(engine, container, signal), cancel);
  // The archive holds one file: a header, the content, and NUL bytes as padding.
  const text = archive.subarray(tarHeaderBytes).toString("utf8").replaceAll("\0", "\n");
  const users = new Map<string, number>();
  for (const [, name = "", uid] of text.matchAll(/^([^:\n]+):[^:\n]*:(\d{1,10}):/gm))
    if (!users.has(name)) users.set(name, Number(uid));
  return users;
}

async function readArchive(engine: Engine, container: string, signal: AbortSignal): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    const path = `/containers/${container}/archive`;
    for await (const chunk of await engine.stream({ method: "GET", path, query: { path: "/etc/passwd" }, signal })) {
      chunks.push(chunk);
      if ((bytes += chunk.length) > maxArchiveBytes) break;
    }
  } catch (error) {
    if (!(error instanceof EngineError) || error.status !== 404) throw error;
  }
  return Buffer.concat(chunks);
}
