import { loadavg } from "node:os";
import { setImmediate } from "node:timers/promises";
import type { UsageMeasured } from "@mesolite/agent";
import type { ContainerUsage } from "@mesolite/base";
import type { Containerizer } from "@mesolite/containers";

/**
 * The number of containers that are measured concurrently. It is small because measuring a Docker container takes a connection to
 * the Docker Engine, and reading a cgroup blocks this thread for about 0.25 ms.
 */
const batchSize = 8;

/**
 * Returns the resource usage of the running containers. Yields to the event loop between batches, so that statistics do not delay
 * pings and checks.
 */
export async function measure(
  containerizer: Pick<Containerizer, "usage">,
  containerIds: readonly string[],
): Promise<Map<string, ContainerUsage>> {
  const usages = new Map<string, ContainerUsage>();
  for (let start = 0; start < containerIds.length; start += batchSize) {
    if (start > 0) await setImmediate();
    const ids = containerIds.slice(start, start + batchSize);
    const measured = await Promise.all(ids.map(async (id) => [id, await usageOf(containerizer, id)] as const));
    for (const [id, usage] of measured) if (usage !== undefined) usages.set(id, usage);
  }
  return usages;
}

/** Performs the core's `measureUsage` effect. Never rejects. */
export async function measureCpuUsage(
  containerizer: Pick<Containerizer, "usage">,
  containerIds: readonly string[],
): Promise<UsageMeasured> {
  const usages = await measure(containerizer, containerIds);
  const samples = [...usages].flatMap(([containerId, { cpusUserSecs, cpusSystemSecs = 0, timestampMs }]) =>
    cpusUserSecs === undefined ? [] : { containerId, cpuSecs: cpusUserSecs + cpusSystemSecs, atMs: timestampMs },
  );
  const [, fiveMinutes = 0, fifteenMinutes = 0] = loadavg();
  return { kind: "usageMeasured", samples, load: { fiveMinutes, fifteenMinutes } };
}

/** Returns undefined if the measurement fails, so that one container cannot fail the whole request. */
async function usageOf(containerizer: Pick<Containerizer, "usage">, id: string): Promise<ContainerUsage | undefined> {
  try {
    return await containerizer.usage(id);
  } catch {
    return undefined;
  }
}
