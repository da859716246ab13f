import { notFound, seesEverything } from "@mesolite/http-api";
import type { ContainerUsage } from "@mesolite/base";
import {
  type ApiResult,
  type ApiContext,
  handleRoute,
  findRoute,
  measuredTasks,
  takeSample,
  UsageStore,
} from "../src/api/index.ts";
import type { ApiRequest, HttpBody, HttpReply } from "@mesolite/http-api";
import type { World } from "./world.ts";

const encoder = new TextEncoder();

/** Builds a request from a request line, headers and a body. */
export function requestOf(
  line: string,
  headers: Readonly<Record<string, string>> = {},
  body: string | Uint8Array = "",
): ApiRequest {
  const [method = "", url = ""] = line.split(" ");
  const { pathname, searchParams } = new URL(url, "http://agent.example");
  const lowered = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  const bytes = typeof body === "string" ? encoder.encode(body) : body;
  return {
    method,
    path: decodeURIComponent(pathname),
    url,
    query: new Map(searchParams),
    headers: lowered,
    body: bytes,
    requestId: "r",
  };
}

export function contextOf(world: World, more: Partial<ApiContext> = {}): ApiContext {
  return {
    viewer: seesEverything,
    state: world.agent.state,
    build: {
      version: "1.12.0",
      date: "2026-11-22 06:31:20",
      timeSeconds: 1795329080,
      user: "",
      gitSha: "abc",
      gitBranch: "main",
    },
    flags: new Map([
      ["port", "5051"],
      ["work_dir", "/var/lib/agent"],
    ]),
    nowMs: world.nowMs,
    system: { load: [0.5, 0.25, 0.125], cpus: 2, memTotalBytes: 25_276_510_208, memFreeBytes: 16_487_301_120 },
    loggingLevel: 0,
    initialLoggingLevel: 0,
    masterHostname: "localhost",
    ...more,
  };
}

/** Acts as the shell: finds the route, calls it, and supplies usage measurements if it requests them. */
export function handleRequest(request: ApiRequest, context: ApiContext, usage?: ContainerUsage): ApiResult {
  const route = findRoute(request.path);
  const answer = route === undefined ? notFound() : handleRoute(route, request, context);
  if (answer.kind === "sample") {
    const tasks = measuredTasks(context.state);
    const usages = new Map(usage && tasks.map(({ containerId }) => [containerId, usage]));
    const [sample, store] = [takeSample(undefined, tasks, usages, context.nowMs), new UsageStore()];
    store.record(sample, 1);
    return answer.finish(sample, { day: store, month: new UsageStore("month") });
  }
  if (answer.kind !== "usage") return answer;
  return answer.finish(new Map(answer.containerIds.flatMap((id) => (usage === undefined ? [] : [[id, usage]]))));
}

/** Sends a request that must produce an immediate HTTP response. */
export function replyOf(request: ApiRequest, context: ApiContext, usage?: ContainerUsage): HttpReply {
  const answer = handleRequest(request, context, usage);
  if (answer.kind !== "reply") throw new Error(`expected a reply, got ${answer.kind}`);
  return answer;
}

/** Returns the whole body as text. */
export function textOf(body: HttpBody): string {
  if (typeof body === "string") return body;
  if (body instanceof Uint8Array) return new TextDecoder().decode(body);
  return [...(body as Iterable<string | Uint8Array>)]
    .map((slice) => (typeof slice === "string" ? slice : new TextDecoder().decode(slice)))
    .join("");
}
