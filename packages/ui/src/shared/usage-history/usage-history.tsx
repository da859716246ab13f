import "uplot/dist/uPlot.min.css";
import "./usage-history.css";
import type { UsageHistory, UsagePeriod } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useMemo, useRef, useState } from "react";
import uPlot from "uplot";
import { Chips } from "../chips.tsx";
import { mib, trim } from "../format.ts";
import { errorText } from "../http.ts";
import { locale } from "../language.ts";
import { useScheme } from "../use-scheme.ts";
import { type ChartData, chartData, type ChartResource, isolatedIndexes } from "./chart-data.ts";
import { historyMessages as messages } from "./messages.ts";

/** The agents take a sample every minute. */
const pollMs = 60_000;
/** The first sample of a new task arrives within seconds, because a request triggers one. */
const emptyPollMs = 5_000;
const heightPx = 190;

const periods = (["day", "month"] as const).map((value) => ({ value, text: messages[value] }));

export interface Mark {
  readonly kind: "release" | "crash";
  readonly atMs: number;
}

interface HistoryProps {
  readonly marks?: readonly Mark[] | undefined;
  /** The ID of the app or agent. */
  readonly id: string;
  readonly load: (signal: AbortSignal, period: UsagePeriod) => Promise<UsageHistory>;
}

/** Charts the used and the allocated CPUs and memory of an app or agent, and an app's traffic. */
export function UsageHistoryCharts({ id, load, marks }: HistoryProps): ReactNode {
  const [period, setPeriod] = useState<UsagePeriod>("day");
  const { data, error } = useQuery({
    queryKey: ["usage-history", id, period],
    queryFn: ({ signal }) => load(signal, period),
    refetchInterval: ({ state }) => (state.data?.points.length === 0 && state.dataUpdateCount < 4 ? emptyPollMs : pollMs),
  });
  const missing = data?.unavailable?.length ?? 0;
  return (
    <section className="section" aria-label={messages[period]}>
      <Chips label={messages.period} chips={periods} value={period} choose={setPeriod} />
      {error && (
        <p className="hint">
          {messages.notLoaded}: {errorText(error)}
        </p>
      )}
      {missing > 0 && <p className="hint">{messages.unavailable(missing)}</p>}
      {data?.points.length === 0 && <p className="hint">{messages.empty}</p>}
      {data && (data.points.length > 0 || data.traffic) && (
        <>
          <div className="history-charts">
            {(["cpus", "memMiB", ...(data.traffic ? (["requests", "latency"] as const) : [])] as const).map((resource) => (
              <Chart key={resource} resource={resource} history={data} period={period} marks={marks} />
            ))}
          </div>
          {marks && (
            <p className="history-head">
              <span className="history-key is-mark">{messages.release}</span>
              <span className="history-key is-mark is-bad">{messages.crash}</span>
            </p>
          )}
          <p className="muted">{messages.about}</p>
        </>
      )}
    </section>
  );
}

interface ChartKind extends Pick<HistoryProps, "marks"> {
  readonly resource: ChartResource;
  readonly period: UsagePeriod;
}

function Chart({ resource, history, period, marks }: ChartKind & { history: UsageHistory }): ReactNode {
  const container = useRef<HTMLDivElement>(null);
  const scheme = useScheme();
  const data = useMemo(() => chartData(history, resource, period), [history, resource, period]);
  const [hovered, setHovered] = useState<number>();
  useEffect(() => {
    const element = container.current;
    if (!element) return undefined;
    const plot = new uPlot(optionsFor({ resource, period, marks }, element.clientWidth, setHovered), data, element);
    const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: heightPx }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [resource, period, marks, data, scheme]);
  const [times, used, allocated] = data;
  const index = hovered ?? (resource === "latency" ? used : allocated).findLastIndex((value) => value !== null);
  const time = times[index];
  const isTraffic = resource === "requests" || resource === "latency";
  const spanText = (seconds: number): string => {
    const [from, to] = [
      (period === "month" ? `${dayText(seconds)} ` : "") + timeText(seconds),
      timeText(seconds + history.stepMs / 1000),
    ];
    return resource === "requests" ? `${from}–${to}` : messages.average(from, to);
  };
  const text = (value: number | null | undefined): string =>
    typeof value === "number" ? amountText(resource, value) : messages.notMeasured;
  return (
    <div className="card pad">
      <div className="history-head">
        <span className="history-title">
          <b>{messages[resource]}</b> {time !== undefined && spanText(time)}
        </span>
        <span className="history-key">
          {messages[isTraffic ? resource : "used"]} <b>{text(used[index])}</b>
        </span>
        {resource !== "latency" && (
          <span className={isTraffic ? "history-key is-allocated is-bad" : "history-key is-allocated"}>
            {isTraffic ? messages.errors : messages.allocated} <b>{text(allocated[index])}</b>
          </span>
        )}
      </div>
      <div ref={container} role="img" aria-label={messages.summary(messages[resource], text(peakOf(data)))} />
    </div>
  );
}

function peakOf([, used]: ChartData): number | undefined {
  const values = used.filter((value) => value !== null);
  return values.length === 0 ? undefined : Math.max(...values);
}

function amountText(resource: ChartResource, amount: number): string {
  return resource === "memMiB" ? mib(amount) : trim(amount) + (resource === "latency" ? " ms" : "");
}

function dayText(seconds: number): string {
  return new Date(seconds * 1000).toLocaleDateString(locale, { month: "short", day: "numeric" });
}

function timeText(seconds: number): string {
  return new Date(seconds * 1000).toLocaleTimeString(locale, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
}

/** Multiples of 0.01, because the labels have two decimals. */
const decimalIncrements = Array.from({ length: 12 }, (_, index) => 10 ** index / 100).flatMap((unit) => [
  unit,
  2 * unit,
  5 * unit,
]);
/** Powers of two, so that the memory axis has round numbers of MiB and GiB. */
const memoryIncrements = Array.from({ length: 36 }, (_, index) => 2 ** (index - 2));

function optionsFor(
  { resource, period, marks = [] }: ChartKind,
  width: number,
  onHover: (index: number | undefined) => void,
): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour("faint"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
    font: "11px sans-serif",
  };
  const line = (name: string): uPlot.Series => ({
    stroke: colour(name),
    width: 1.5,
    points: { show: false, size: 6, fill: colour(name), filter: (plot, series) => isolatedIndexes(plot.data[series] ?? []) },
  });
  // A release is a line over the whole height, and a crash a short one at the top.
  const drawMarks = (plot: uPlot): void => {
    const { ctx, bbox } = plot;
    ctx.save();
    for (const { kind, atMs } of marks) {
      const x = Math.min(plot.valToPos(atMs / 1000, "x", true), bbox.left + bbox.width);
      const [wide, high] = kind === "crash" ? [3, bbox.height / 8] : [1, bbox.height];
      ctx.fillStyle = colour(kind === "crash" ? "bad" : "muted");
      if (x >= bbox.left) ctx.fillRect(x, bbox.top, wide * devicePixelRatio, high);
    }
    ctx.restore();
  };
  return {
    width,
    height: heightPx,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { draw: [drawMarks], setCursor: [({ cursor }) => onHover(cursor.idx ?? undefined)] },
    scales: { y: { range: (_, __, max) => [0, Math.max(max * 1.15, resource === "cpus" ? 0.05 : 1)] } },
    axes: [
      { ...axis, space: 56, size: 26, values: (_, times) => times.map(period === "day" ? timeText : dayText) },
      {
        ...axis,
        space: 34,
        size: resource === "cpus" ? 44 : 62,
        values: (_, amounts) => amounts.map((amount) => amountText(resource, amount)),
        incrs: resource === "memMiB" ? memoryIncrements : decimalIncrements,
      },
    ],
    series: [
      {},
      { ...line("accent"), fill: `${colour("accent")}22` },
      { ...line(resource === "requests" ? "bad" : "idle"), dash: [5, 4] },
    ],
  };
}
