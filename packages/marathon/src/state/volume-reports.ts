import type { VolumeReport, VolumesMeasuredEvent } from "../model/volume-report.ts";

/** By then, an agent that has ignored an operation has corrected the master, or has been marked unreachable. */
const rejectionTtlMs = 120_000;

/** The latest report of each agent that has volumes. Reports are not stored, because a new leader requests them again. */
export class VolumeReports {
  readonly #byAgent = new Map<string, VolumesMeasuredEvent["volumes"]>();
  readonly #byUuid = new Map<string, VolumeReport & { readonly agentId: string }>();
  /** By instance ID, oldest first. */
  readonly #rejectedAtMs = new Map<string, number>();

  /** Records that an agent has rejected the launch that creates a reservation. The master may still list that reservation. */
  setRejected(instanceId: string, nowMs: number): void {
    for (const id of this.#rejectedAtMs.keys()) {
      if (this.isRejected(id, nowMs)) break;
      this.#rejectedAtMs.delete(id);
    }
    this.#rejectedAtMs.set(instanceId, nowMs);
  }

  isRejected(instanceId: string, nowMs: number): boolean {
    return nowMs < (this.#rejectedAtMs.get(instanceId) ?? -Infinity) + rejectionTtlMs;
  }

  get(uuid: string): (VolumeReport & { readonly agentId: string }) | undefined {
    return this.#byUuid.get(uuid);
  }

  ofAgent(agentId: string): VolumesMeasuredEvent["volumes"] {
    return this.#byAgent.get(agentId) ?? [];
  }

  set(agentId: string, volumes: VolumesMeasuredEvent["volumes"]): void {
    const before = this.ofAgent(agentId);
    for (const { uuid } of before === "gone" ? [] : before) if (this.get(uuid)?.agentId === agentId) this.#byUuid.delete(uuid);
    for (const report of volumes === "gone" ? [] : volumes) this.#byUuid.set(report.uuid, { ...report, agentId });
    if (volumes !== "gone" && volumes.length === 0) this.#byAgent.delete(agentId);
    else this.#byAgent.set(agentId, volumes);
  }
}

/** The part of the volume state that shows whether data exists. */
export interface VolumeFacts {
  readonly reports: VolumeReports;
  readonly missing: ReadonlySet<string>;
}

/**
 * Whether a volume's data is lost, because its agent is gone, no longer has the volume, or cannot find its directory. A machine
 * that returns under a new agent ID reports the volume again.
 * @param agentId the agent in Marathon's record of the volume
 */
export function isVolumeLost({ reports, missing }: VolumeFacts, agentId: string | undefined, uuid: string): boolean {
  const report = reports.get(uuid);
  return missing.has(uuid) || (report ? report.isMissing === true : reports.ofAgent(agentId ?? "") === "gone");
}
