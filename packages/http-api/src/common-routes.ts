import { type FilesResult, forbidden, type HttpReply } from "./http-reply.ts";
import type { Viewer } from "./auth/viewer.ts";
import { toggleLogging } from "./logging-toggle.ts";
import { type BuildInfo, flagsObject, type SystemStats, systemJson, versionJson } from "./process-views.ts";
import { jsonView, read, route, type RouteHandler, type WriteText } from "./table.ts";

/** The context that the routes common to all daemons need. */
export interface CommonContext {
  /** The caller's permissions, which views use to filter their output. */
  readonly viewer: Viewer;
  /** The effective flag values as text. Flags without a value are omitted. */
  readonly flags: ReadonlyMap<string, string>;
  readonly build: BuildInfo;
  readonly system: SystemStats;
  /** The current verbosity. `initialLoggingLevel` is the verbosity at startup. */
  readonly loggingLevel: number;
  readonly initialLoggingLevel: number;
}

const open = { realm: "none" } as const;

/** The process-level routes that every daemon serves. */
export function commonRoutes<Context extends CommonContext, PrometheusResult>(
  metricsJson: WriteText<Context>,
  prometheus: RouteHandler<Context, PrometheusResult>,
) {
  return {
    "/version": read("Returns the version and build information.", ({ build }: Context) => versionJson(build), open),
    "/metrics/snapshot": read("Returns all metrics as one JSON object.", metricsJson),
    // A Mesolite extension. Apache Mesos needs a separate exporter for this.
    "/metrics/prometheus": route("Returns all metrics in the Prometheus text format.", prometheus),
    "/system/stats.json": read(
      "Returns this machine's load, CPU count and memory.",
      ({ system }: Context) => systemJson(system),
      open,
    ),
    "/logging/toggle": route("Returns the log verbosity; ?level=1&duration=5mins raises it temporarily.", toggleLogging, {
      realm: "readwrite",
    }),
    "/files/browse": route("Lists the files in a directory: ?path=.", files("browse")),
    "/files/read": route("Reads part of a file: ?path=, ?offset=, ?length=.", files("read")),
    "/files/download": route("Downloads a file: ?path=.", files("download")),
    "/files/debug": route("Lists the virtual paths and the directories that they map to.", files("debug")),
  };
}

const flagsJson = jsonView(({ flags }: CommonContext) => `{"flags":${flagsObject(flags)}}`);

/** GET /flags */
export function flagsView(...args: Parameters<typeof flagsJson>): HttpReply {
  const refusal = args[1].viewer.refusal("view_flags");
  return refusal === undefined ? flagsJson(...args) : forbidden(refusal);
}

function files(operation: "browse" | "read" | "download" | "debug"): RouteHandler<unknown, FilesResult> {
  return ({ query }) => ({ kind: "files", operation, query });
}
