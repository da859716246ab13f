const shortages: ReadonlySet<string | undefined> = new Set(["EMFILE", "ENFILE", "ENOMEM", "EIO"]);

/**
 * For callers that interpret a failed read as "the process has exited" or "the cgroup does not exist". That conclusion is wrong
 * if the agent has run out of file descriptors or memory.
 * @throws `error` if it indicates a resource shortage or an I/O error
 */
export function rethrowIfExhausted(error: unknown): void {
  if (shortages.has((error as NodeJS.ErrnoException).code)) throw error;
}
