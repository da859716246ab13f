/** The routes for the state and settings of Marathon itself. */
import { callbackListSchema, eventSchemas } from "../events.ts";
import { embed, type Errors, type Operation, optionalText } from "../operation.ts";
import { literal, record, string, unknown } from "../schema.ts";
import { infoSchema, leaderSchema, messageSchema, metricsSchema, pluginListSchema } from "../server-info.ts";
import { returns } from "./shared-parts.ts";

const callbackUrl = string("An http:// or https:// URL.");
const pong = literal("pong");
const callbackErrors: Errors = { 400: ["featureDisabled", "invalidParameter"] };

export const systemOperations = {
  ping: {
    method: "GET",
    path: "/ping",
    summary: "Check that Marathon responds",
    responses: {
      200: { description: "Marathon is running.", content: { "text/plain": pong, "text/html": pong, "application/json": pong } },
      204: { description: "The client accepts none of these media types." },
    },
  },
  getMetrics: { method: "GET", path: "/metrics", summary: "Get metrics as JSON", responses: { 200: returns(metricsSchema) } },
  getPrometheusMetrics: {
    method: "GET",
    path: "/metrics/prometheus",
    summary: "Get metrics in the Prometheus text format",
    responses: { 200: { description: "The metrics.", content: { "text/plain": string() } } },
    errors: { 404: ["featureDisabled"] },
  },
  getInfo: {
    method: "GET",
    path: "/v2/info",
    summary: "Get the version, configuration and framework ID",
    query: { embed: embed(["hasObjections"]) },
    responses: { 200: returns(infoSchema) },
  },
  getLeader: {
    method: "GET",
    path: "/v2/leader",
    summary: "Get the address of the leader",
    query: { embed: embed(["outcome"]) },
    responses: { 200: returns(leaderSchema) },
  },
  abdicate: {
    method: "DELETE",
    path: "/v2/leader",
    summary: "Make the leader step down",
    query: {
      backup: optionalText(
        "A `file:///` URI in the same directory as --backup_location. Before the next leader starts, it writes a backup to this file.",
      ),
      restore: optionalText(
        "A `file:///` URI in the same directory as --backup_location, on the machine of the current leader. That leader checks the file before it responds, and the next leader replaces its state with the backup. `GET /v2/leader?embed=outcome` reports the result.",
      ),
    },
    responses: { 200: returns(messageSchema) },
    errors: { 422: ["invalidParameter"] },
  },
  listPlugins: {
    method: "GET",
    path: "/v2/plugins",
    summary: "List plugins (always empty)",
    responses: { 200: returns(pluginListSchema) },
  },
  listCallbacks: {
    method: "GET",
    path: "/v2/eventSubscriptions",
    summary: "List the URLs that events are posted to",
    responses: { 200: returns(callbackListSchema) },
    errors: callbackErrors,
  },
  addCallback: {
    method: "POST",
    path: "/v2/eventSubscriptions",
    summary: "Post all events to a URL",
    query: { callbackUrl },
    responses: { 200: returns(eventSchemas.subscribe_event) },
    errors: callbackErrors,
  },
  removeCallback: {
    method: "DELETE",
    path: "/v2/eventSubscriptions",
    summary: "Stop posting events to a URL",
    query: { callbackUrl },
    responses: { 200: returns(eventSchemas.unsubscribe_event) },
    errors: callbackErrors,
  },
  getOpenApi: {
    method: "GET",
    path: "/v2/openapi.json",
    summary: "Get this OpenAPI document",
    responses: { 200: returns(record(unknown(), "An OpenAPI 3.1 document.")) },
  },
  getAppSchema: {
    method: "GET",
    path: "/v2/schemas/app",
    summary: "Get the JSON Schema of an app definition",
    responses: { 200: returns(record(unknown(), "A JSON Schema.")) },
  },
} satisfies Record<string, Operation>;
