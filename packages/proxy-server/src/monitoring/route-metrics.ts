/** The Prometheus series of routes. Labels come only from the definitions of services, so clients cannot add series. */
import { prometheusLabelValue } from "@mesolite/http-api";
import type { Reason } from "../reasons.ts";
import type { Claim } from "../routing/balancer.ts";
import type { Traffic } from "../traffic.ts";

const bucketSeconds = [0.005, 0.025, 0.1, 0.25, 1, 2.5, 10];

class Series {
  readonly labels: string;
  /** By the first digit of the status. Index 0 counts TCP connections. */
  readonly finished = [0, 0, 0, 0, 0, 0];
  /** Not cumulative. The last bucket has no upper limit. */
  readonly buckets = [...bucketSeconds.map(() => 0), 0];
  readonly errors = new Map<Reason, number>();
  seconds = 0;
  udpSessions = 0;
  retries = 0;
  bytesIn = 0;
  bytesOut = 0;

  constructor(service: string, route: string) {
    this.labels = `service="${prometheusLabelValue(service)}",route="${prometheusLabelValue(route)}"`;
  }
}

/** Returns the lines of one series, without the name of the metric. */
type Samples = (series: Series) => string[];

const families: readonly (readonly [name: string, type: string, samples: Samples])[] = [
  [
    "requests_total",
    "counter",
    ({ labels, finished }) =>
      finished.flatMap((count, digit) => (digit && count ? `{${labels},code="${digit}xx"} ${count}` : [])),
  ],
  ["request_duration_seconds", "histogram", histogram],
  ["tcp_connections_total", "counter", ({ labels, finished }) => (finished[0] ? [`{${labels}} ${finished[0]}`] : [])],
  ["udp_finished_sessions_total", "counter", ({ labels, udpSessions }) => (udpSessions ? [`{${labels}} ${udpSessions}`] : [])],
  [
    "errors_total",
    "counter",
    ({ labels, errors }) => [...errors].map(([reason, count]) => `{${labels},reason="${reason}"} ${count}`),
  ],
  ["retries_total", "counter", ({ labels, retries }) => [`{${labels}} ${retries}`]],
  ["received_bytes_total", "counter", ({ labels, bytesIn }) => [`{${labels}} ${bytesIn}`]],
  ["sent_bytes_total", "counter", ({ labels, bytesOut }) => [`{${labels}} ${bytesOut}`]],
];

function histogram({ labels, buckets, seconds }: Series): string[] {
  let count = 0;
  const lines = buckets.map((inBucket, i) => `_bucket{${labels},le="${bucketSeconds[i] ?? "+Inf"}"} ${(count += inBucket)}`);
  return count === 0 ? [] : [...lines, `_sum{${labels}} ${seconds}`, `_count{${labels}} ${count}`];
}

export class RouteMetrics {
  readonly #maxRoutes: number;
  readonly #byClaim = new Map<Claim, Series>();
  readonly #unrouted = new Series("", "none");
  /** The routes beyond the limit, and requests that outlived their route. */
  readonly #other = new Series("", "other");

  constructor(maxRoutes: number) {
    this.#maxRoutes = maxRoutes;
  }

  add(traffic: Traffic, durationMs: number): void {
    const series = this.#seriesOf(traffic.claim);
    if (traffic.protocol === "UDP") series.udpSessions++;
    else series.finished[Math.min(Math.floor(traffic.status / 100), 5)]!++;
    series.retries += Math.max(traffic.attempts - 1, 0);
    series.bytesIn += traffic.bytesIn;
    series.bytesOut += traffic.bytesOut;
    if (traffic.reason) series.errors.set(traffic.reason, (series.errors.get(traffic.reason) ?? 0) + 1);
    if (traffic.isLongLived || traffic.status === 0) return;
    const seconds = durationMs / 1_000;
    let bucket = 0;
    while (bucket < bucketSeconds.length && seconds > bucketSeconds[bucket]!) bucket++;
    series.buckets[bucket]!++;
    series.seconds += seconds;
  }

  remove(claim: Claim): void {
    this.#byClaim.delete(claim);
  }

  *text(): Generator<string> {
    const allSeries = [this.#unrouted, this.#other, ...this.#byClaim.values()];
    for (const [name, type, samples] of families) {
      yield `# TYPE proxy_${name} ${type}\n`;
      for (const series of allSeries) for (const sample of samples(series)) yield `proxy_${name}${sample}\n`;
    }
  }

  #seriesOf(claim: Claim | undefined): Series {
    if (!claim) return this.#unrouted;
    let series = this.#byClaim.get(claim);
    if (series) return series;
    if (this.#byClaim.size >= this.#maxRoutes || !claim.service.claims.includes(claim)) return this.#other;
    this.#byClaim.set(claim, (series = new Series(claim.service.id, claim.balancer.name)));
    return series;
  }
}
