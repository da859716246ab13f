import type { UsageReport } from "@mesolite/api";
import type { ReactNode } from "react";
import { usageMessages as messages } from "../messages/usage.ts";
import { type Amount, axisTop, barsOf } from "./bars.ts";
import { hoursText, utcDate, utcText } from "./format.ts";

const colours = ["accent", "busy", "wait", "bad"];

interface Props {
  readonly report: UsageReport;
  readonly amount: Amount;
  readonly step: "hour" | "day";
}

/** Shows the usage of each hour or day as a bar, stacked by role. */
export function HistoryChart({ report, amount, step }: Props): ReactNode {
  const { roles, bars } = barsOf(report, amount);
  const stepMs = step === "hour" ? 3_600_000 : 86_400_000;
  // The first and the last bar get their full width, even if the period covers only part of them.
  const [floor, ceil] = [(ms: number) => Math.floor(ms / stepMs) * stepMs, (ms: number) => Math.ceil(ms / stepMs) * stepMs];
  const [startMs, endMs] = [floor(report.sinceMs), ceil(report.untilMs)];
  const percent = (ms: number): string => `${(100 * ms) / (endMs - startMs)}%`;
  const top = axisTop(Math.max(0, ...bars.map(({ total }) => total)));
  const timeText = step === "hour" ? utcText : utcDate;
  const title = (step === "hour" ? messages.perHour : messages.perDay)(messages.hoursOf[amount]);
  const nameOf = (index: number): string => roles[index] ?? messages.otherRoles;
  const colourOf = (index: number) => ({ background: `var(--${roles[index] === undefined ? "idle" : colours[index]})` });
  return (
    <div className="card pad history">
      <div className="history-head">
        <b>{title}</b>
        {roles.map((_, index) => (
          <span key={index} className="muted">
            <i className="swatch" style={colourOf(index)} />
            {nameOf(index)}
          </span>
        ))}
      </div>
      <div className="history-scale muted" aria-hidden>
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{hoursText(value)}</span>
        ))}
      </div>
      <div className="history-bars" role="img" aria-label={title}>
        {bars.map(({ sinceMs, untilMs, values }) => (
          <div
            key={sinceMs}
            style={{ left: percent(floor(sinceMs) - startMs), width: percent(ceil(untilMs) - floor(sinceMs)) }}
            title={[timeText(sinceMs), ...values.map((value, index) => `${nameOf(index)}: ${hoursText(value)}`)].join("\n")}
          >
            {values.map((value, index) => (
              <i key={index} style={{ ...colourOf(index), height: `${(100 * value) / top}%` }} />
            ))}
          </div>
        ))}
      </div>
      <div className="history-times muted" aria-hidden>
        <span>{timeText(startMs)}</span>
        <span>{timeText(endMs - stepMs)}</span>
      </div>
    </div>
  );
}
