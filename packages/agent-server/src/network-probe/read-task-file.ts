import { constants } from "node:fs";
import { type FileHandle, open, realpath } from "node:fs/promises";

/** Opens only a reference to a file, which has no effect on a device or a FIFO. */
const O_PATH = 0o10_000_000;
const maxBytes = 64 * 1024;

/**
 * Reads the start of a regular file below a task's root directory, or returns an empty text. A link there would resolve on the host,
 * so none is followed. A task without an image has the host's links, such as that of systemd-resolved.
 */
export async function readTaskFile(root: string, path: string): Promise<string> {
  return (await readBelow(root, path)) ?? (await readBelow(root, await realpath(path).catch(() => path))) ?? "";
}

async function readBelow(root: string, path: string): Promise<string | undefined> {
  const handles: FileHandle[] = [await open(root, O_PATH)];
  const last = (): string => `/proc/self/fd/${handles.at(-1)?.fd}`;
  try {
    for (const part of path.split("/").slice(1)) {
      const handle = await open(`${last()}/${part}`, O_PATH | constants.O_NOFOLLOW);
      handles.push(handle);
      const stats = await handle.stat();
      if (!stats.isDirectory() && !stats.isFile()) return undefined;
    }
    const file = await open(last(), constants.O_RDONLY | constants.O_NONBLOCK);
    handles.push(file);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(maxBytes), 0, maxBytes, 0);
    return buffer.toString("latin1", 0, bytesRead);
  } catch {
    return undefined;
  } finally {
    await Promise.all(handles.map((handle) => handle.close()));
  }
}
