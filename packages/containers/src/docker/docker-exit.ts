/** Signals Docker containers, waits for them to exit, and detects OOM kills. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatBytes, type Limitation, type Exit } from "@mesolite/base";
import { MemoryMeter } from "../cgroup/machine-memory.ts";
import { kernelOomKills, killedForMachine, type OomKills } from "../isolators/memory/oom-kills.ts";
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

/** Far more than the 256 events that Docker keeps. */
const maxEventBytes = 1024 * 1024;
const eventsTimeoutMs = 5_000;
/** SIGHUP, SIGUSR1 and SIGUSR2 ask a program to reload. */
const reloadSignals: ReadonlySet<string | undefined> = new Set(["1", "10", "12"]);

/**
 * Returns how a container has exited. The exit code does not show that `docker stop` or a shutdown of the engine has ended it,
 * because many servers then exit with 0. The engine's events do.
 */
export async function exitOf(engine: Engine, { Id, State }: InspectResponse, isKilledByAgent = false): Promise<Exit> {
  const exit = { kind: "exited", code: State.ExitCode } as const;
  return !isKilledByAgent && (await wasStopped(engine, Id, Date.parse(State.FinishedAt)))
    ? { ...exit, isInterrupted: true }
    : exit;
}

async function wasStopped(engine: Engine, id: string, finishedAtMs: number): Promise<boolean> {
  if (!(finishedAtMs > 0)) return false;
  try {
    const filters = JSON.stringify({ container: [id], event: ["kill", "stop"] });
    const query = {
      since: String(Math.floor(finishedAtMs / 1000) - 3600),
      until: (Date.now() / 1000).toFixed(3),
      filters,
      stream: "false",
    };
    let text = "";
    for await (const chunk of await engine.stream({
      method: "GET",
      path: "/events",
      query,
      signal: AbortSignal.timeout(eventsTimeoutMs),
    }))
      if ((text += chunk.toString()).length > maxEventBytes) break;
    if (text.split("\n").some((line) => line.includes(id) && !reloadSignals.has(/"signal":"(\d+)"/.exec(line)?.[1]))) return true;
    // A restart of the engine erases its events. Docker creates its default network at each start, and Podman has no daemon.
    const bridge = await engine.call<{ Created?: string; Options?: object } | undefined>({
      method: "GET",
      path: "/networks/bridge",
    });
    return (
      "com.docker.network.bridge.default_bridge" in (bridge?.Options ?? {}) && Date.parse(bridge?.Created ?? "") > finishedAtMs
    );
  } catch (error) {
    // An engine that is shutting down no longer responds.
    return !(error instanceof EngineError && error.status !== undefined);
  }
}

const statusAfterSigkill = 137;

/**
 * The engine sets `OOMKilled` whether the container or the machine ran out of memory, and even if the container has succeeded. It
 * misses the kill if it cannot watch the container's cgroup.
 */
export function memoryLimitationOf(
  { Id, State, HostConfig: { Memory = 0 } }: InspectResponse,
  oomKills: OomKills = kernelOomKills,
  meter: Pick<MemoryMeter, "machine"> = new MemoryMeter(),
): Limitation | undefined {
  if (State.OOMKilled ? State.ExitCode === 0 : State.ExitCode !== statusAfterSigkill) return undefined;
  const reason = "REASON_CONTAINER_LIMITATION_MEMORY";
  const last = oomKills().findLast(({ victimOf }) => victimOf.includes(Id));
  if (!State.OOMKilled && !last) return undefined;
  if (Memory === 0 || (last && !last.limitOf?.includes(Id))) return killedForMachine;
  const limit = formatBytes(Memory);
  // Without the kernel's record, the limit is the cause only if the machine has ample room for it.
  const { availableBytes = 0, totalBytes = 0 } = last ? {} : (meter.machine() ?? {});
  return last || availableBytes > Memory + totalBytes / 10
    ? { reason, message: `Memory limit exceeded: Requested: ${limit} Maximum Used: ${limit}` }
    : {
        reason,
        message: `The kernel killed a process, because the task reached its limit of ${limit} or the machine ran out of memory`,
      };
}
