/** The content type of the Prometheus text format. */
import type { HttpBody, HttpReply } from "./http-reply.ts";

export const prometheusType = "text/plain; version=0.0.4; charset=utf-8";

type Metric = readonly [name: string, value: number];

/**
 * Returns one line for each metric. In a name, every character other than a letter or digit becomes an underscore. If that makes
 * names collide, as for the roles `a-b` and `a_b`, the colliding metrics carry their original name in the label `metric`.
 */
export function prometheusText(metrics: Iterable<Metric>, type?: "gauge" | "counter"): string {
  const families = new Map<string, Metric[]>();
  for (const metric of metrics) {
    const family = metric[0].replace(/\W/g, "_");
    const series = families.get(family);
    if (series) series.push(metric);
    else families.set(family, [metric]);
  }
  let text = "";
  for (const [family, series] of families) {
    if (type !== undefined) text += `# TYPE ${family} ${type}\n`;
    for (const [name, value] of series)
      text += `${family}${series.length > 1 ? `{metric="${prometheusLabelValue(name)}"}` : ""} ${value}\n`;
  }
  return text;
}

export function prometheusLabelValue(text: string): string {
  return text.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n");
}

export function prometheusReply(body: HttpBody): HttpReply {
  return { kind: "reply", status: 200, headers: { "Content-Type": prometheusType }, body };
}
