import { type ApiRequest, chunked } from "@mesolite/http-api";
import { snapshotCluster } from "../../snapshots/cluster-snapshot.ts";
import type { ApiResult } from "../../views/api-result.ts";
import type { ApiContext } from "../../views/context.ts";
import { clusterLines } from "./cluster-lines.ts";

export const linesType = "application/x-ndjson";

/** GET /cluster: a snapshot of the cluster. With `?follow=true`, the response continues as a stream of changes. */
export function clusterView({ query }: ApiRequest, { state, viewer }: ApiContext): ApiResult {
  if (query.get("follow") === "true") return { kind: "subscribeToEvents", format: "lines" };
  const body = chunked(clusterLines(snapshotCluster(state, viewer), state));
  return { kind: "reply", status: 200, headers: { "Content-Type": linesType }, body };
}
