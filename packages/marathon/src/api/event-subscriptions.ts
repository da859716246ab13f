/** Addresses that events are posted to, as clients of Marathon's first years ask for it. The shell does it. */
import { errorAnswer, json, refusalAnswer } from "./answers.ts";
import type { ApiEvent, CallbackList } from "@mesolite/api";
import { forbidden, forbiddenToViewAll } from "../rights/rights.ts";
import { storeKeys } from "../store-keys.ts";
import type { ApiRequestEvent } from "../messages.ts";
import type { Turn } from "../turn.ts";
import type { Read, Write } from "./request.ts";

/** Each is sent every event: more are a mistake, or no friends. */
const mostUrls = 100;

const notRunning =
  "http event callback system is not running on this Marathon instance: start it with --event_subscriber http_callback";

export const listCallbacks: Read = ({ config, callbackUrls }) =>
  config.takesCallbacks
    ? json<CallbackList>({ callbackUrls: [...callbackUrls] })
    : errorAnswer(400, "featureDisabled", notRunning);

export const addCallback: Write = (turn, _params, request) =>
  changeCallbacks(turn, request, (urls, url) => {
    if (!/^https?:\/\/[^\s/]+(\/\S*)?$/i.test(url)) return `The callback URL '${url}' must start with http:// or https://`;
    if (urls.size >= mostUrls && !urls.has(url)) return `The limit of ${mostUrls} callback URLs is reached; remove one first`;
    urls.add(url);
    return undefined;
  });

export const removeCallback: Write = (turn, _params, request) =>
  changeCallbacks(turn, request, (urls, url) => {
    urls.delete(url);
    return undefined;
  });

/** @param change says what is wrong with an address, or does it */
function changeCallbacks(turn: Turn, request: ApiRequestEvent, change: (urls: Set<string>, url: string) => string | undefined) {
  const { config, callbackUrls } = turn.state;
  // A callback receives the events of all apps.
  const refusal =
    forbidden(turn.state, request, "update_marathon", "events") ??
    (request.method === "DELETE" ? undefined : forbiddenToViewAll(turn.state, request));
  if (refusal) return refusalAnswer(refusal);
  if (!config.takesCallbacks) return errorAnswer(400, "featureDisabled", notRunning);
  const callbackUrl = request.query["callbackUrl"]?.[0] ?? "";
  const problem = change(callbackUrls, callbackUrl);
  if (problem !== undefined) return errorAnswer(400, "invalidParameter", problem);
  turn.persist(storeKeys.callbackUrls, [...callbackUrls]);
  const eventType = request.method === "DELETE" ? "unsubscribe_event" : "subscribe_event";
  const event = { clientIp: request.remoteAddress, callbackUrl };
  turn.publish(eventType, event);
  return json<ApiEvent<typeof eventType>>({ ...event, eventType, timestamp: turn.timestamp });
}
