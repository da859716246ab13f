import { setTimeout as sleep } from "node:timers/promises";
import { type Address, isListening } from "./is-listening.ts";
import { identityOf } from "./pid-file.ts";

/** The time that the agent has to kill its tasks. */
const timeoutMs = 30_000;
const pollIntervalMs = 250;

/**
 * Makes the agent kill its tasks and exit, and waits for that until the timeout. The agent of a removed machine has often just been
 * restarted. Until it listens, SIGUSR1 would open Node's debugger, and while it recovers its containers, it ignores the signal.
 */
export async function shutDownAgent(pid: number, address: Address): Promise<void> {
  const identity = identityOf(pid);
  const isRunning = (): boolean => identity !== undefined && identityOf(pid) === identity;
  const deadlineMs = performance.now() + timeoutMs;
  while (isRunning() && performance.now() < deadlineMs) {
    try {
      if ((await isListening(address)) && isRunning()) process.kill(pid, "SIGUSR1");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
    await sleep(pollIntervalMs);
  }
}
