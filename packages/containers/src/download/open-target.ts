import { type FileHandle, open, rm } from "node:fs/promises";

/** Opens a file for writing and truncates it. A file that is read-only or is being executed is replaced. */
export async function openTarget(file: string): Promise<FileHandle> {
  try {
    return await open(file, "w", 0o644);
  } catch (error) {
    if (!["EACCES", "EPERM", "ETXTBSY"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    await rm(file, { force: true });
    return open(file, "w", 0o644);
  }
}
