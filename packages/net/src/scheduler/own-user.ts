import { userInfo } from "node:os";

/**
 * Returns the user of this process, which is the default user for a framework's tasks.
 * @returns the numeric ID if the user has no name, as in containers with arbitrary IDs; only agents that run as the same user
 * accept such tasks
 */
export function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "");
  }
}
