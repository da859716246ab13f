import { constants } from "node:fs";
import { lstat, open, readdir, unlink } from "node:fs/promises";
import { removeSandbox } from "../work-dir/remove-sandbox.ts";

/** How much of each stream is kept. */
const tailBytes = 256 * 1024;

/**
 * Deletes everything in a terminated container's sandbox except the end of its output. Symlinks are never followed.
 * @param sandboxes the sandbox and those of its nested containers
 */
export async function emptySandbox(dir: string, sandboxes: readonly string[]): Promise<void> {
  const entries = await readdir(dir, { withFileTypes: true });
  const kept = new Set<string>();
  for (const stream of sandboxes.includes(dir) ? ["stdout", "stderr"] : []) {
    const names = entries.filter((entry) => entry.isFile() && entry.name.includes(stream)).map(({ name }) => name);
    let bytes = 0;
    for (const name of names) bytes += (await lstat(`${dir}/${name}`)).size;
    // The index and the times of a stream are valid only as long as it is complete.
    if (bytes <= tailBytes) for (const name of names) kept.add(name);
    else if (names.includes(stream) && (await keepTail(`${dir}/${stream}`).catch(() => false))) kept.add(stream);
  }
  for (const entry of entries) {
    const path = `${dir}/${entry.name}`;
    // The links in `tasks` lead to the sandboxes of a task group.
    if (kept.has(entry.name) || (entry.isSymbolicLink() && dir.endsWith("/tasks"))) continue;
    if (!entry.isDirectory()) await unlink(path);
    else if (sandboxes.some((one) => `${one}/`.startsWith(`${path}/`) || (entry.name === "tasks" && one.startsWith(`${dir}/`))))
      await emptySandbox(path, sandboxes);
    else await removeSandbox(path);
  }
}

/** @returns false for a hard link, which may be the data of a volume */
async function keepTail(path: string): Promise<boolean> {
  const file = await open(path, constants.O_RDWR | constants.O_NOFOLLOW);
  try {
    const { size, nlink } = await file.stat();
    if (nlink > 1) return false;
    const { buffer, bytesRead } = await file.read(Buffer.alloc(tailBytes), 0, tailBytes, Math.max(0, size - tailBytes));
    await file.write(buffer, 0, bytesRead, 0);
    await file.truncate(bytesRead);
    return true;
  } finally {
    await file.close();
  }
}
