import type { ReactNode } from "react";
import { mib, trim } from "../shared/format.ts";
import { type Kind, ratio, type Capacity } from "./cluster/summary.ts";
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

/** Shows meters for CPUs, memory and GPUs, or for disk if there are no GPUs. */
export function Meters({ capacity }: { capacity: Capacity }): ReactNode {
  const shown: readonly Kind[] = ["cpus", "mem", capacity.total.gpus > 0 ? "gpus" : "disk"];
  return (
    <div className="meters">
      {shown.map((kind) => (
        <Meter key={kind} kind={kind} capacity={capacity} />
      ))}
    </div>
  );
}

function Meter({ kind, capacity: { total, used, offered } }: { kind: Kind; capacity: Capacity }): ReactNode {
  const free = Math.max(0, total[kind] - used[kind] - offered[kind]);
  const text = (amount: number): string => amountText(kind, amount);
  return (
    <div className="card pad">
      <div className="meter-head">
        <h2>{kindLabels[kind]}</h2>
        <span className="push muted">
          <b>{text(used[kind])}</b> {messages.of("", text(total[kind]))}
        </span>
      </div>
      <div className="meter">
        <i style={{ width: `${100 * ratio(used[kind], total[kind])}%` }} />
        <i style={{ width: `${100 * ratio(offered[kind], total[kind])}%` }} />
      </div>
      <div className="legend">
        <span>
          {messages.used} {text(used[kind])}
        </span>
        <span>
          {messages.offered} {text(offered[kind])}
        </span>
        <span>
          {messages.free} {text(free)}
        </span>
      </div>
    </div>
  );
}

const nearlyFull = 0.9;

/** Shows "3.2 of 8" with a thin meter, for use in a table row. */
export function UsedOf({ kind, used, total }: { kind: Kind; used: number; total: number }): ReactNode {
  if (total === 0) return messages.none;
  const part = ratio(used, total);
  return (
    <span className="bar-cell">
      {messages.of(amountText(kind, used), amountText(kind, total))}
      <span className="meter opt" aria-hidden>
        <i className={part > nearlyFull ? "full" : undefined} style={{ width: `${100 * part}%` }} />
      </span>
    </span>
  );
}
