import "uplot/dist/uPlot.min.css";
import { type ReactNode, useEffect, useRef, useState } from "react";
import uPlot from "uplot";
import { mib, trim } from "../shared/format.ts";
import { errorText } from "../shared/http.ts";
import { master } from "./client.ts";
import { useScheme } from "../shared/use-scheme.ts";
import type { Agent } from "./cluster/cluster.ts";
import { kindLabels } from "./meters.tsx";
import { type ContainerUsage, type Sample, sampleOf } from "./usage.ts";
import { messages } from "./messages.ts";

const pollMs = 2_000;
const maxSamples = 60;

/** Charts the actual usage of an agent's containers. The agent is polled only while the browser tab is visible. */
export function UsageCharts({ agent }: { agent: Agent }): ReactNode {
  const { samples, error } = useSamples(agent.id);
  return (
    <section className="section">
      <h2>{messages.usage}</h2>
      {error ? (
        <p className="hint">
          {messages.usageFailed}: {errorText(error)}
        </p>
      ) : (
        <div className="split even">
          <Chart kind="cpus" samples={samples} limit={agent.total.cpus} />
          <Chart kind="mem" samples={samples} limit={agent.total.mem} />
        </div>
      )}
    </section>
  );
}

function useSamples(agentId: string): { readonly samples: readonly Sample[]; readonly error: Error | undefined } {
  const [samples, setSamples] = useState<readonly Sample[]>([]);
  const [error, setError] = useState<Error>();
  useEffect(() => {
    const controller = new AbortController();
    let before: readonly ContainerUsage[] | undefined;
    const poll = async (): Promise<void> => {
      if (document.hidden) return;
      try {
        const now = await master.connection.get<readonly ContainerUsage[]>(
          `/agents/${encodeURIComponent(agentId)}/monitor/statistics`,
          { signal: controller.signal },
        );
        const last = before;
        before = now;
        setError(undefined);
        if (last) setSamples((known) => [...known, sampleOf(last, now, Date.now() / 1000)].slice(-maxSamples));
      } catch (cause) {
        if (!controller.signal.aborted) setError(cause instanceof Error ? cause : new Error(String(cause)));
      }
    };
    setSamples([]);
    void poll();
    const timer = setInterval(() => void poll(), pollMs);
    return () => {
      controller.abort();
      clearInterval(timer);
    };
  }, [agentId]);
  return { samples, error };
}

const heightPx = 120;

function Chart({ kind, samples, limit }: { kind: "cpus" | "mem"; samples: readonly Sample[]; limit: number }): ReactNode {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const scheme = useScheme();
  const last = samples.at(-1)?.[kind];
  useEffect(() => {
    const element = container.current;
    if (!element) return undefined;
    const made = new uPlot(optionsFor(kind, element.clientWidth, limit), [[], []], element);
    plot.current = made;
    const observer = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: heightPx }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, [kind, limit, scheme]);
  useEffect(() => {
    plot.current?.setData([samples.map(({ at }) => at), samples.map((sample) => sample[kind])]);
  }, [samples, kind, limit, scheme]);
  const text = last === undefined ? messages.connecting : kind === "mem" ? mib(last) : trim(last);
  return (
    <div className="card pad">
      <div className="meter-head">
        <span className="muted">{messages.usageOf(kindLabels[kind])}</span>
        <b className="push">{text}</b>
      </div>
      <div ref={container} role="img" aria-label={`${kindLabels[kind]}: ${text}`} />
    </div>
  );
}

function optionsFor(kind: "cpus" | "mem", width: number, limit: number): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour("faint"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
    font: "11px sans-serif",
  };
  return {
    width,
    height: heightPx,
    legend: { show: false },
    cursor: { show: false },
    // Scale the axis to the load, so that small loads are visible too. The axis never exceeds the agent's capacity.
    scales: { y: { range: (_, __, max) => [0, Math.min(limit, Math.max(max * 1.3, limit / 50)) || 1] } },
    axes: [
      {
        ...axis,
        space: 80,
        size: 24,
        values: (_, times) => times.map((time) => new Date(time * 1000).toLocaleTimeString([], { timeStyle: "medium" })),
      },
      {
        ...axis,
        space: 34,
        size: 62,
        values: (_, amounts) => amounts.map((amount) => (kind === "mem" ? mib(amount) : trim(amount))),
      },
    ],
    series: [{}, { stroke: colour("accent"), width: 1.5, fill: `${colour("accent")}22`, points: { show: false } }],
  };
}
