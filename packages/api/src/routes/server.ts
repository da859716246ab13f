/** The routes for streams, files, agents and the web UI. The server handles them without the core. */
import { appFields } from "../app-definition.ts";
import { artifactListSchema } from "../artifacts.ts";
import { certificateKeysSchema } from "../certificates.ts";
import { eventSchema } from "../events.ts";
import { imageInspectionSchema } from "../images.ts";
import { logQueryFields, logRecordSchema } from "../logs.ts";
import { connectionExplanationSchema, connectionQuerySchema } from "../networks.ts";
import { noticeListSchema } from "../notifications.ts";
import { type Errors, type Operation, optionalText } from "../operation.ts";
import { appsUsageSchema, scrapeTargetsSchema, usageHistorySchema } from "../resource-usage.ts";
import { array, boolean, enumOf, integer, object, record, string, unknown } from "../schema.ts";
import { logLevelChangeSchema, logLevelsSchema } from "../server-info.ts";
import { serviceWatchEventSchema, watchReportSchema } from "../services.ts";
import { blobPathsSchema, imageListSchema, imageManifestSchema, imagePushSchema, storedImageSchema } from "../stored-images.ts";
import { json, returns } from "./shared-parts.ts";
import { conversionSchema, pastedProjectSchema } from "../projects.ts";

const file = string("The content of the file.", { format: "binary" });
const uploadForm = object({ file }, "A multipart form that contains the file.");
const upload = { "multipart/form-data": uploadForm, "application/octet-stream": file };
const uploaded: Operation["responses"] = {
  200: { description: "The artifact was replaced.", headers: ["Location"] },
  201: { description: "The artifact was created.", headers: ["Location"] },
};
const uploadErrors: Errors = { 404: ["featureDisabled"], 409: ["conflict"], 507: ["diskFull"] };
const artifactErrors: Errors = { 404: ["artifactNotFound", "featureDisabled"] };
const fileQuery = {
  path: string("The path on the agent. Required except for the `sandboxes` endpoint.").optional(),
  offset: integer(
    "The offset of the first byte to return, for the `read` endpoint. With -1, only the file size is returned.",
  ).optional(),
  length: integer("The maximum number of bytes to return, for the `read` endpoint.").optional(),
  times: string("With `true`, the `read` endpoint also returns when each line of a task log was written.").optional(),
  since: integer(
    "The `read` endpoint skips the lines that are older than this time, in milliseconds since the epoch.",
  ).optional(),
  task_id: string("The task IDs that the `sandboxes` endpoint lists. `*` matches any text.").optional(),
};
const agentFiles = {
  200: {
    description: "The agent's response.",
    content: { ...json(unknown("A directory listing, a part of a file, or a list of terminated tasks.")), "*/*": file },
  },
};
const agentFileErrors: Errors = { 404: ["agentNotFound", "notFound"] };
const redirect: Operation["responses"] = { 302: { description: "A redirect.", headers: ["Location"] } };

/** The handler checks the permission for the path before it reads the file. */
const streamed = { maxBodyBytes: Infinity, permissions: [] } as const;

export const serverHandledOperations = {
  streamEvents: {
    method: "GET",
    path: "/v2/events",
    summary: "Stream events; requires Accept: text/event-stream",
    query: {
      event_type: array(string(), "Only events of these types. Job events are sent only if they are listed here.").optional(),
    },
    responses: {
      200: {
        description:
          "A stream of server-sent events. The `data` field of each event is an `Event` in JSON. To resume a stream, send the `Last-Event-ID` header.",
        content: { "text/event-stream": string() },
      },
    },
    errors: { 405: ["methodNotAllowed"] },
  },
  watchServices: {
    method: "GET",
    path: "/v2/services::watch",
    summary: "Stream all services and their changes",
    query: {
      kind: enumOf(
        ["dns", "proxy"],
        "Registers the client as a watcher, which must send reports and can delay kills.",
      ).optional(),
      id: optionalText("Required with `kind`. A unique ID that the watcher keeps when it reconnects."),
      host: optionalText("Required with `kind`. The host name or IP address at which clients reach the watcher."),
      port: integer("The watcher's DNS or HTTP port.").optional(),
      httpsPort: integer("The HTTPS port of a proxy.").optional(),
      groups: array(string(), "The groups that a proxy serves.").optional(),
      reservedPorts: array(integer(), "The ports that a proxy does not open for services.").optional(),
      ip: optionalText("The address that a proxy listens on."),
      minPort: integer("The lowest port that a proxy may open.").optional(),
      daemonAddresses: array(string(), "The `ADDRESS:PORT` of each reserved port that is reserved only there.").optional(),
      adminHost: optionalText("The address that `adminPort` is bound to."),
      adminPort: integer("The watcher's HTTP port without authentication, which `mesolite doctor` checks.").optional(),
      level: integer("Sent by Mesolite's own daemons, to tell their releases apart.").optional(),
    },
    responses: {
      200: {
        description: "One JSON event on each line. The stream ends when the leader changes.",
        content: { "application/x-ndjson": serviceWatchEventSchema },
      },
    },
    errors: { 422: ["invalidParameter"] },
  },
  reportWatch: {
    method: "POST",
    path: "/v2/services::watch/{watchId}",
    summary: "Report which draining endpoints a watcher still uses; required at least every 15 s",
    body: json(watchReportSchema),
    maxBodyBytes: 4 * 2 ** 20, // For `maxBusyEndpoints` IDs of ordinary length.
    permissions: ["watch_services"],
    responses: { 204: { description: "The report was accepted." } },
    errors: { 404: ["notFound"], 422: ["invalidField"] },
  },
  inspectImage: {
    method: "POST",
    path: "/v2/images::inspect",
    summary: "Have an agent inspect the image of an app definition, and pull it if necessary",
    query: {
      locate: boolean("Also check whether the agents that lack the image can pull it.").optional(),
      pull: boolean("Pull the image even if an agent has it.").optional(),
    },
    body: json(appFields),
    responses: { 200: returns(imageInspectionSchema) },
    errors: { 422: ["validationFailed", "invalidField"] },
  },
  convertProject: {
    method: "POST",
    path: "/v2/projects::convert",
    summary: "Convert the Compose file of a new project to a release, without deploying it",
    body: json(pastedProjectSchema),
    maxBodyBytes: 2 ** 18,
    responses: { 200: returns(conversionSchema) },
  },
  listImages: {
    method: "GET",
    path: "/v2/images",
    summary: "List stored images, and the platforms of the agents",
    query: { name: optionalText("Lists only the images of this `GROUP` or `GROUP/NAME`.") },
    responses: { 200: returns(imageListSchema) },
    errors: { 404: ["featureDisabled"] },
  },
  putImage: {
    method: "PUT",
    path: "/v2/images/{path}",
    summary: "Store an image as GROUP/NAME:TAG",
    body: json(imagePushSchema),
    maxBodyBytes: 2 ** 19,
    permissions: ["update_apps", "update_marathon"],
    responses: { 200: returns(storedImageSchema) },
    errors: { ...uploadErrors, 422: ["invalidField"] },
  },
  getImageManifest: {
    method: "GET",
    path: "/v2/images/{path}",
    summary: "List the artifacts of the image GROUP/NAME:TAG or GROUP/NAME@sha256:ID",
    query: { platform: string("The platform of the agent.").default("linux/amd64") },
    responses: { 200: returns(imageManifestSchema) },
    errors: { ...artifactErrors, 409: ["conflict"] },
  },
  deleteImage: {
    method: "DELETE",
    path: "/v2/images/{path}",
    summary: "Remove a tag, and the image with its last tag or by its ID",
    query: { force: boolean("Removes the image even if earlier versions use it.").default(false) },
    responses: { 204: { description: "The tag or the image was removed." } },
    errors: { ...artifactErrors, 409: ["inUse"] },
  },
  findMissingBlobs: {
    method: "POST",
    path: "/v2/artifacts::missing",
    summary: "Find out which image layers and project files must be uploaded",
    body: json(blobPathsSchema),
    maxBodyBytes: 2 ** 19,
    permissions: ["update_apps", "view_marathon"],
    responses: { 200: returns(blobPathsSchema) },
    errors: { 404: ["featureDisabled"], 422: ["invalidField"] },
  },
  explainConnection: {
    method: "POST",
    path: "/v2/networks::explain",
    summary: "Test a connection from an app, pod or job, and report which step fails",
    body: json(connectionQuerySchema),
    maxBodyBytes: 4096,
    permissions: ["view_apps"],
    responses: { 200: returns(connectionExplanationSchema) },
    errors: { 404: ["appNotFound"], 422: ["invalidField"] },
  },
  listRecentEvents: {
    method: "GET",
    path: "/v2/events/recent",
    summary: "List recent events",
    query: { event_type: array(string(), "Only events of these types.").optional() },
    responses: { 200: returns(array(eventSchema, "Up to 1,000 events since the leader was elected, oldest first.")) },
  },
  getCertificateKeys: {
    method: "GET",
    path: "/v2/certificates/keys",
    summary: "Fetch certificates with their private keys, for proxies",
    query: {
      group: array(
        string(),
        "The proxy groups, or `*` for all. With ACLs, the caller needs `fetch_certificate_keys` for each group. Otherwise an authenticated caller must be in `--proxy_principals`.",
      ),
      after: optionalText(
        "The `cursor` of the previous response. The request waits up to a few seconds for a change (long polling).",
      ),
      proxy: optionalText(
        "A unique ID of the proxy. Marathon starts an ACME challenge only after the proxies have fetched the challenge.",
      ),
    },
    responses: { 200: returns(certificateKeysSchema) },
    errors: { 422: ["invalidParameter"] },
  },
  getLogLevel: { method: "GET", path: "/logging", summary: "Get the log level", responses: { 200: returns(logLevelsSchema) } },
  setLogLevel: {
    method: "POST",
    path: "/logging",
    summary: "Change the log level",
    body: json(logLevelChangeSchema),
    maxBodyBytes: 4096,
    permissions: ["update_marathon"],
    responses: { 200: returns(logLevelsSchema) },
    errors: { 422: ["validationFailed"] },
  },
  listArtifacts: {
    method: "GET",
    path: "/v2/artifacts",
    summary: "List artifacts, with the state of their copies",
    query: {
      path: optionalText("Lists only this file, or the files below this directory."),
      after: optionalText("Lists only the paths that sort after this one."),
    },
    responses: { 200: returns(artifactListSchema) },
    errors: { 404: ["featureDisabled"] },
  },
  uploadArtifact: {
    method: "POST",
    path: "/v2/artifacts",
    summary: "Upload an artifact under its file name",
    body: { "multipart/form-data": uploadForm },
    ...streamed,
    responses: uploaded,
    errors: uploadErrors,
  },
  postArtifact: {
    method: "POST",
    path: "/v2/artifacts/{path}",
    summary: "Upload an artifact",
    body: upload,
    ...streamed,
    responses: uploaded,
    errors: uploadErrors,
  },
  putArtifact: {
    method: "PUT",
    path: "/v2/artifacts/{path}",
    summary: "Upload an artifact",
    query: { sha256: optionalText("The upload is rejected unless its content has this SHA-256 hash.") },
    body: upload,
    ...streamed,
    responses: uploaded,
    errors: uploadErrors,
  },
  getArtifact: {
    method: "GET",
    path: "/v2/artifacts/{path}",
    summary: "Download an artifact by its path, or by the path .sha256/HASH",
    responses: { 200: { description: "The file.", content: { "application/octet-stream": file } } },
    errors: artifactErrors,
  },
  deleteArtifact: {
    method: "DELETE",
    path: "/v2/artifacts/{path}",
    summary: "Delete an artifact",
    responses: { 200: { description: "The artifact was deleted." } },
    errors: { ...artifactErrors, 409: ["conflict"] },
  },
  getAgentFiles: {
    method: "GET",
    path: "/agents/{agentId}/files/{operation}",
    summary: "Browse or read a sandbox through Marathon",
    query: fileQuery,
    responses: agentFiles,
    errors: agentFileErrors,
    forwardsErrors: true,
  },
  getAgentStatistics: {
    method: "GET",
    path: "/agents/{agentId}/monitor/statistics",
    summary: "Get the resource usage of an agent's tasks through Marathon",
    responses: { 200: returns(array(record(unknown()), "The response of the agent's `/monitor/statistics`.")) },
    errors: { 404: ["agentNotFound"] },
  },
  getUsage: {
    method: "GET",
    path: "/v2/usage",
    summary: "Get the current resource usage of apps and their tasks",
    query: {
      appId: optionalText("Only this app or pod, or the members of this group."),
      tasks: boolean("Also lists each task.").default(false),
    },
    responses: { 200: returns(appsUsageSchema) },
  },
  getUsageHistory: {
    method: "GET",
    path: "/v2/usage/history",
    summary: "Get the resource usage and the traffic of an app in the last 24 hours or 30 days",
    query: { appId: string("The ID of the app or pod."), period: enumOf(["day", "month"], "The period.").default("day") },
    responses: { 200: returns(usageHistorySchema) },
  },
  searchLogs: {
    method: "GET",
    path: "/v2/logs",
    summary: "Search the logs of all present and past tasks of an app or group, in time order",
    query: logQueryFields,
    responses: { 200: { description: "One JSON record on each line.", content: { "application/x-ndjson": logRecordSchema } } },
    errors: { 404: ["appNotFound"] },
  },
  listNotices: {
    method: "GET",
    path: "/v2/notices",
    summary: "List the apps, pods and jobs that need an operator",
    query: { agents: optionalText("A comma-separated list of up to 100 agent IDs, for `appsByAgent`.") },
    responses: { 200: returns(noticeListSchema) },
  },
  listScrapeTargets: {
    method: "GET",
    path: "/metrics/targets",
    summary: "List all daemons for the HTTP service discovery of Prometheus",
    query: {
      daemon: optionalText(
        "A comma-separated list of `master`, `agent`, `marathon`, `member`, `dns` and `proxy`. The default is all of them, or the first four if the request has credentials.",
      ),
    },
    responses: { 200: returns(scrapeTargetsSchema) },
  },
  getAgentFilesForUi: {
    method: "GET",
    path: "/ui/agents/{agentId}/files/{operation}",
    summary: "Browse or read a sandbox, at the path that the web UI uses",
    query: fileQuery,
    responses: agentFiles,
    errors: agentFileErrors,
    forwardsErrors: true,
  },
  redirectRoot: { method: "GET", path: "/", summary: "Redirect to the web UI", responses: redirect },
  redirectUi: { method: "GET", path: "/ui", summary: "Redirect to the web UI", responses: redirect },
  getUiFile: {
    method: "GET",
    path: "/ui/{path}",
    summary: "Get a file of the web UI",
    responses: {
      200: { description: "The file.", content: { "*/*": file } },
      304: { description: "The client's cached copy is up to date." },
    },
    errors: { 404: ["notFound"] },
  },
  redirectHelp: { method: "GET", path: "/help", summary: "Redirect to this OpenAPI document", responses: redirect },
} satisfies Record<string, Operation>;
