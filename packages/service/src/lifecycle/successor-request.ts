import { writeSync } from "node:fs";

/**
 * Set by a supervisor that can run two processes of a daemon at a time. The daemon writes a line to this file descriptor to have its
 * successor started.
 */
export const successorFdVariable = "MESOLITE_SUCCESSOR_FD";

/** Marks the HTTP responses of a process that is being replaced, so that a health probe does not mistake it for its successor. */
export const retiringHeader = "mesolite-retiring";

export function canRequestSuccessor(): boolean {
  return Boolean(process.env[successorFdVariable]);
}

/** @returns false if the supervisor has exited */
export function requestSuccessor(): boolean {
  try {
    writeSync(Number(process.env[successorFdVariable]), "retiring\n");
    return true;
  } catch {
    return false;
  }
}
