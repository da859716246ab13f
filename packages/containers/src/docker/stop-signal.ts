import { readFile } from "node:fs/promises";
import { stopChildren } from "../process/stop-children.ts";
import type { DockerContainer } from "./docker-container.ts";

/** Returns the signal for a graceful stop of the main process, after stopping its children if the container asks for that. */
export async function prepareStop({ stopsChildrenFirst, stopSignal, pid, engineId }: DockerContainer): Promise<string> {
  if (!stopsChildrenFirst || stopSignal !== "SIGTERM" || process.getuid?.() !== 0) return stopSignal;
  // The engine may be on another machine, or in another PID namespace.
  const isVisible = (await readFile(`/proc/${pid}/cgroup`, "latin1").catch(() => "")).includes(engineId);
  return isVisible && (await stopChildren((entry) => entry.pid === pid)) !== undefined ? "SIGKILL" : stopSignal;
}
