import "uplot/dist/uPlot.min.css";
import "./usage-history.css";
import type { UsageHistory } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useMemo, useRef, useState } from "react";
import uPlot from "uplot";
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

interface HistoryProps {
  /** The ID of the app or agent. */
  readonly id: string;
  readonly load: (signal: AbortSignal) => Promise<UsageHistory>;
}

/** Charts the used and the allocated CPUs and memory of an app or agent in the last 24 hours. */
export function UsageHistoryCharts({ id, load }: HistoryProps): ReactNode {
  const { data, error } = useQuery({
    queryKey: ["usage-history", id],
    queryFn: ({ signal }) => load(signal),
    refetchInterval: ({ state }) => (state.data?.points.length === 0 && state.dataUpdateCount < 4 ? emptyPollMs : pollMs),
  });
  const missing = data?.unavailable?.length ?? 0;
  return (
    <section className="section" aria-label={messages.title}>
      <h2>{messages.title}</h2>
      {error && (
        <p className="hint">
          {messages.notLoaded}: {errorText(error)}
        </p>
      )}
      {missing > 0 && <p className="hint">{messages.unavailable(missing)}</p>}
      {data?.points.length === 0 && <p className="hint">{messages.empty}</p>}
      {data && data.points.length > 0 && (
        <>
          <div className="history-charts">
            <Chart resource="cpus" history={data} />
            <Chart resource="memMiB" history={data} />
          </div>
          <p className="muted">{messages.about}</p>
        </>
      )}
    </section>
  );
}

function Chart({ resource, history }: { resource: ChartResource; history: UsageHistory }): ReactNode {
  const container = useRef<HTMLDivElement>(null);
  const scheme = useScheme();
  const data = useMemo(() => chartData(history, resource), [history, resource]);
  const [hovered, setHovered] = useState<number>();
  useEffect(() => {
    const element = container.current;
    if (!element) return undefined;
    const plot = new uPlot(optionsFor(resource, element.clientWidth, setHovered), data, element);
    const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: heightPx }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [resource, data, scheme]);
  const [times, used, allocated] = data;
  const index = hovered ?? allocated.findLastIndex((value) => value !== null);
  const time = times[index];
  const text = (value: number | null | undefined): string =>
    typeof value === "number" ? amountText(resource, value) : messages.notMeasured;
  return (
    <div className="card pad">
      <div className="history-head">
        <span className="history-title">
          <b>{messages[resource]}</b>{" "}
          {time !== undefined && messages.average(timeText(time), timeText(time + history.stepMs / 1000))}
        </span>
        <span className="history-key">
          {messages.used} <b>{text(used[index])}</b>
        </span>
        <span className="history-key is-allocated">
          {messages.allocated} <b>{text(allocated[index])}</b>
        </span>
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
  return resource === "cpus" ? trim(amount) : mib(amount);
}

function timeText(seconds: number): string {
  return new Date(seconds * 1000).toLocaleTimeString(locale, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
}

/** Multiples of 0.01, because the labels have two decimals. */
const cpuIncrements = [0.01, 0.1, 1, 10, 100, 1_000, 10_000].flatMap((unit) => [unit, 2 * unit, 5 * unit]);
/** Powers of two, so that the memory axis has round numbers of MiB and GiB. */
const memoryIncrements = Array.from({ length: 36 }, (_, index) => 2 ** (index - 2));

function optionsFor(resource: ChartResource, width: number, onHover: (index: number | undefined) => void): uPlot.Options {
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
  return {
    width,
    height: heightPx,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [({ cursor }) => onHover(cursor.idx ?? undefined)] },
    scales: { y: { range: (_, __, max) => [0, Math.max(max * 1.15, resource === "cpus" ? 0.05 : 1)] } },
    axes: [
      { ...axis, space: 56, size: 26, values: (_, times) => times.map(timeText) },
      {
        ...axis,
        space: 34,
        size: resource === "cpus" ? 44 : 62,
        values: (_, amounts) => amounts.map((amount) => amountText(resource, amount)),
        incrs: resource === "cpus" ? cpuIncrements : memoryIncrements,
      },
    ],
    series: [{}, { ...line("accent"), fill: `${colour("accent")}22` }, { ...line("idle"), dash: [5, 4] }],
  };
}
