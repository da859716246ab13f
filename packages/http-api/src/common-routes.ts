import { type FilesAnswer, forbidden, type HttpReply } from "./answer.ts";
import type { Viewer } from "./auth/viewer.ts";
import { textBody } from "./chunks.ts";
import { toggleLogging } from "./logging-toggle.ts";
import { type BuildInfo, flagsObject, type SystemStats, systemJson, versionJson } from "./process-views.ts";
import { prometheusReply } from "./prometheus.ts";
import { jsonView, read, route, type RouteHandler, type WriteText } from "./table.ts";

/** What the rows that every daemon has look at. */
export interface CommonContext {
  /** Who asks: views leave out what he may not see. */
  readonly viewer: Viewer;
  /** Effective flag names and values as text, those without a value left out. */
  readonly flags: ReadonlyMap<string, string>;
  readonly build: BuildInfo;
  readonly system: SystemStats;
  /** Verbosity now, and the one that the daemon was started with. */
  readonly loggingLevel: number;
  readonly initialLoggingLevel: number;
}

const open = { realm: "none" } as const;

/** Rows of the process as a whole, whatever the daemon does. */
export function commonRoutes<Context extends CommonContext>(metricsJson: WriteText<Context>, metricsText: WriteText<Context>) {
  return {
    "/version": read("Returns the version and build information.", ({ build }: Context) => versionJson(build), open),
    "/metrics/snapshot": read("Returns all metrics as one JSON object.", metricsJson),
    // Not of the original, whose users run a program beside it for this.
    "/metrics/prometheus": route("Returns all metrics in the Prometheus text format.", ({ query }, context: Context) =>
      prometheusReply(textBody(metricsText(context, query))),
    ),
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
export function flagsView(...asked: Parameters<typeof flagsJson>): HttpReply {
  const refusal = asked[1].viewer.refusal("view_flags");
  return refusal === undefined ? flagsJson(...asked) : forbidden(refusal);
}

function files(operation: "browse" | "read" | "download" | "debug"): RouteHandler<unknown, FilesAnswer> {
  return ({ query }) => ({ kind: "files", operation, query });
}
