/** Whether a file system error means that the disk has no free blocks or inodes, or that the user's quota is used up. */
export function isOutOfSpace(error: unknown): boolean {
  const code = (error as { readonly code?: unknown } | undefined)?.code;
  return code === "ENOSPC" || code === "EDQUOT";
}
