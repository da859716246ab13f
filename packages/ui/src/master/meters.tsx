import type { ReactNode } from "react";
import { mib, trim } from "../shared/format.ts";
import { UsageGaps, usedText } from "../shared/measured-usage.tsx";
import { type Kind, ratio, type Capacity } from "./cluster/summary.ts";
import { useUsage } from "./use-usage.ts";
import { messages } from "./messages.ts";

export const kindLabels: Readonly<Record<Kind, string>> = {
  cpus: messages.cpu,
  mem: messages.memory,
  disk: messages.disk,
  gpus: messages.gpu,
};

/** Formats an amount: "3.5" for CPUs, "2 GiB" for memory. */
export function amountText(kind: string, amount: number): string {
  return kind === "mem" || kind === "disk" ? mib(amount) : trim(amount);
}

/**
 * Shows meters for CPUs, memory and GPUs, or for disk if there are no GPUs.
 * @param agentId the agent that the capacity belongs to. Absent for the whole cluster.
 */
export function Meters({ capacity, agentId }: { capacity: Capacity; agentId?: string }): ReactNode {
  const { usage, error } = useUsage();
  const isShown = (agent: { readonly agentId: string }): boolean => agentId === undefined || agent.agentId === agentId;
  const used = agentId === undefined ? usage?.used : usage?.agents.find(isShown)?.used;
  return (
    <>
      <div className="meters">
        <Meter kind="cpus" capacity={capacity} used={used?.cpus} />
        <Meter kind="mem" capacity={capacity} used={used?.memMiB} />
        {capacity.total.gpus > 0 ? (
          <Meter kind="gpus" capacity={capacity} used={undefined} />
        ) : (
          <Meter kind="disk" capacity={capacity} used={used?.diskMiB} />
        )}
      </div>
      <UsageGaps error={error} unavailable={usage?.unavailable.filter(isShown)} />
    </>
  );
}

function Meter({ kind, capacity, used }: { kind: Kind; capacity: Capacity; used: number | undefined }): ReactNode {
  const [total, allocated, offered] = [capacity.total[kind], capacity.allocated[kind], capacity.offered[kind]];
  const text = (amount: number): string => amountText(kind, amount);
  const part = (amount: number): ReactNode => <i style={{ width: `${100 * ratio(amount, total)}%` }} />;
  return (
    <section className="card pad" aria-label={kindLabels[kind]}>
      <div className="meter-head">
        <h2>{kindLabels[kind]}</h2>
        <span className="push muted">{messages.inTotal(text(total))}</span>
      </div>
      <div className="meter-rows">
        <span title={messages.allocatedHint}>{messages.allocated}</span>
        <span className="meter">
          {part(allocated)}
          {part(offered)}
        </span>
        <b>{text(allocated)}</b>
        <span title={messages.usedHint}>{messages.used}</span>
        <span className="meter">{part(used ?? 0)}</span>
        <b>{usedText(kind === "cpus" ? "cpus" : "MiB", used)}</b>
      </div>
      <div className="legend">
        <span>
          {messages.offered} {text(offered)}
        </span>
        <span>
          {messages.free} {text(Math.max(0, total - allocated - offered))}
        </span>
      </div>
    </section>
  );
}

const nearlyFull = 0.9;

/** Shows "3.2 of 8" with a thin meter, for use in a table row. */
export function AllocatedOf({ kind, allocated, total }: { kind: Kind; allocated: number; total: number }): ReactNode {
  if (total === 0) return messages.none;
  const part = ratio(allocated, total);
  return (
    <span className="bar-cell">
      {messages.of(amountText(kind, allocated), amountText(kind, total))}
      <span className="meter opt" aria-hidden>
        <i className={part > nearlyFull ? "full" : undefined} style={{ width: `${100 * part}%` }} />
      </span>
    </span>
  );
}
