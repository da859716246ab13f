/** Builds responses in the format of Prometheus's HTTP service discovery. */
import type { ScrapeTarget } from "@mesolite/api";
import { arrayParts, textBody } from "@mesolite/http-api";
import { HttpError, type HttpResponse } from "@mesolite/net";

/**
 * @param url the URL of the metrics
 * @param labels `instance` defaults to the host and port of the URL
 */
export function scrapeTarget(
  daemon: string,
  url: string,
  labels: { readonly instance?: string; readonly agent_id?: string } = {},
): ScrapeTarget {
  const [, scheme = "", address = "", path = ""] = /^(\w+):\/\/([^/]+)(.*)$/.exec(url) ?? [];
  return { targets: [address], labels: { daemon, instance: address, ...labels, __scheme__: scheme, __metrics_path__: path } };
}

/**
 * Returns the daemons that `?daemon=a,b` selects, or undefined without the parameter.
 * @throws HttpError if a name is not in `known`
 */
export function selectedDaemons(query: URLSearchParams, known: readonly string[]): readonly string[] | undefined {
  const names = query.getAll("daemon").flatMap((list) => list.split(","));
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new HttpError(400, `daemon=${unknown.slice(0, 50)} is not valid: expected one or more of ${known.join(",")}`);
  return names.length === 0 ? undefined : names;
}

export function scrapeTargetsResponse(targets: Iterable<ScrapeTarget>): HttpResponse {
  return { status: 200, contentType: "application/json", body: textBody(arrayParts(targets, (one) => JSON.stringify(one))) };
}
