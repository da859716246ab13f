import { userInfo } from "node:os";

/**
 * Returns the user of this process, which is the default user for a framework's tasks.
 * @returns the numeric user ID if the user has no name, as in containers with arbitrary IDs. An agent accepts tasks with a
 * numeric user only if it runs as that user
 */
export function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "");
  }
}
