/** Signals Docker containers, waits for them to exit, and detects OOM kills. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatBytes, type Limitation } from "@mesolite/base";
import { inspect } from "./docker-recovery.ts";
import { type Engine, EngineError, type InspectResponse } from "./engine.ts";

const retryMs = 1000;

/** @throws EngineError, including when the container does not exist (404) or has exited (409) */
export async function signalContainer(engine: Engine, name: string, signal: string): Promise<void> {
  await engine.call({ method: "POST", path: `/containers/${name}/kill`, query: { signal } });
}

export function isGoneOrExited(error: unknown): boolean {
  return error instanceof EngineError && (error.status === 404 || error.status === 409);
}

/**
 * Waits for the container to exit, retrying across engine restarts.
 * @returns undefined if the container was removed, or "closing" if `signal` aborted first
 */
export async function waitForExit(
  engine: Engine,
  name: string,
  signal: AbortSignal,
): Promise<InspectResponse | undefined | "closing"> {
  for (let attempt = 0; !signal.aborted; attempt++) {
    try {
      if (attempt > 0) await sleep(retryMs, undefined, { signal, ref: false });
      const path = `/containers/${name}/wait`;
      const waited = await engine.stream({ method: "POST", path, query: { condition: "not-running" }, signal });
      for await (const _chunk of waited);
      const response = await inspect(engine, name);
      if (!response?.State.Running) return response;
    } catch (error) {
      if (error instanceof EngineError && error.status === 404) return undefined;
    }
  }
  return "closing";
}

export function memoryLimitationOf(response: InspectResponse): Limitation | undefined {
  const { OOMKilled, ExitCode } = response.State;
  const { Memory = 0 } = response.HostConfig;
  // OOMKilled alone does not prove that the container failed because of its own memory limit. The engine also sets the flag when
  // the whole host ran out of memory, and when the container succeeded although one of its processes was OOM-killed.
  if (!OOMKilled || ExitCode === 0 || Memory === 0) return undefined;
  const limit = formatBytes(Memory);
  return {
    reason: "REASON_CONTAINER_LIMITATION_MEMORY",
    message: `Memory limit exceeded: Requested: ${limit} Maximum Used: ${limit}`,
  };
}
