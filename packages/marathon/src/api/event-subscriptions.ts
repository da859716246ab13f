/**
 * Manages the HTTP callback URLs that clients of early Marathon versions register. The server, not the core, posts the events to
 * them.
 */
import { errorResponse, json, refusalResponse } from "./responses.ts";
import type { ApiEvent, CallbackList } from "@mesolite/api";
import { forbidden, forbiddenToViewAll } from "../permissions/permissions.ts";
import { storeKeys } from "../store-keys.ts";
import type { ApiRequestEvent } from "../messages.ts";
import type { Turn } from "../turn.ts";
import type { Read, Write } from "./request.ts";

/** The maximum number of callback URLs. Every event is posted to every URL, so a higher number indicates a mistake or abuse. */
const maxUrls = 100;

const notRunning =
  "http event callback system is not running on this Marathon instance: start it with --event_subscriber http_callback";

export const listCallbacks: Read = (state, _params, request) => {
  if (!state.config.takesCallbacks) return errorResponse(400, "featureDisabled", notRunning);
  // With its URL, a client could send false events about other apps to a callback.
  const refusal = forbiddenToViewAll(state, request);
  return refusal ? refusalResponse(refusal) : json<CallbackList>({ callbackUrls: [...state.callbackUrls] });
};

export const addCallback: Write = (turn, _params, request) =>
  changeCallbacks(turn, request, (urls, url) => {
    if (!/^https?:\/\/[^\s/]+(\/\S*)?$/i.test(url)) return `The callback URL '${url}' must start with http:// or https://`;
    if (urls.size >= maxUrls && !urls.has(url)) return `The limit of ${maxUrls} callback URLs is reached; remove one first`;
    urls.add(url);
    return undefined;
  });

export const removeCallback: Write = (turn, _params, request) =>
  changeCallbacks(turn, request, (urls, url) => {
    urls.delete(url);
    return undefined;
  });

/** @param change applies the change and returns undefined, or returns an error message if the URL is rejected */
function changeCallbacks(turn: Turn, request: ApiRequestEvent, change: (urls: Set<string>, url: string) => string | undefined) {
  const { config, callbackUrls } = turn.state;
  // A callback receives the events of all apps, so the caller needs permission to view all apps.
  const refusal =
    forbidden(turn.state, request, "update_marathon", "events") ??
    (request.method === "DELETE" ? undefined : forbiddenToViewAll(turn.state, request));
  if (refusal) return refusalResponse(refusal);
  if (!config.takesCallbacks) return errorResponse(400, "featureDisabled", notRunning);
  const callbackUrl = request.query["callbackUrl"]?.[0] ?? "";
  const problem = change(callbackUrls, callbackUrl);
  if (problem !== undefined) return errorResponse(400, "invalidParameter", problem);
  turn.persist(storeKeys.callbackUrls, [...callbackUrls]);
  const eventType = request.method === "DELETE" ? "unsubscribe_event" : "subscribe_event";
  const event = { clientIp: request.remoteAddress, callbackUrl };
  turn.publish(eventType, event);
  return json<ApiEvent<typeof eventType>>({ ...event, eventType, timestamp: turn.timestamp });
}
