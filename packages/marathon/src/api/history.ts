/** The history of apps and pods over REST. Apache Marathon has no such route. */
import { defaultHistoryLimit, type HistoryEntry, historyKindOf, historyKinds, maxHistoryLimit } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { historyMessage } from "../history/history-message.ts";
import { restartsOf } from "../history/restarts.ts";
import { viewOf } from "../permissions/permissions.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { readVersion, timestampOf } from "../runspec/timestamp.ts";
import { indexAfter, type StoredEntry } from "../state/app-histories.ts";
import { arrayPieces } from "./json-pieces.ts";
import type { ApiRequest, Read } from "./request.ts";
import { refusalResponse } from "./responses.ts";

interface HistoryQuery {
  readonly kinds: readonly string[];
  readonly sinceMs: number;
  readonly after: number | undefined;
  readonly limit: number;
}

/** An app that the caller may not view is reported like an app that does not exist. */
export const getHistory: Read = (state, _params, request, nowMs) => {
  const query = parseQuery(request.query);
  if (!query.ok) return refusalResponse({ kind: "unprocessable", message: query.error });
  const { history, root } = state;
  const scope = absoluteId(request.query["app"]?.[0] ?? "/");
  const canView = viewOf(state, request);
  const isSelected = (appId: string): boolean => isWithin(appId, scope) && canView(appId);
  const app = canView(scope) ? root.apps.get(scope) : undefined;
  if (scope !== "/" && !app && !some(history.appIds(), isSelected) && !some(root.apps.keys(), isSelected))
    return refusalResponse({ kind: "appNotFound", id: scope });
  const log = app ? [...history.of(scope)] : history.log;
  const restarts = app ? `,"restarts":${JSON.stringify(restartsOf(state, app, nowMs))}` : "";
  return { status: 200, body: historyPieces(log, log.length, query.value, memoized(isSelected), restarts) };
};

function parseQuery(query: ApiRequest["query"]): Result<HistoryQuery> {
  const [since, after, limit = String(defaultHistoryLimit)] = [query["since"]?.[0], query["after"]?.[0], query["limit"]?.[0]];
  const kinds = query["kind"]?.flatMap((value) => value.split(",")) ?? historyKinds;
  if (kinds.some((kind) => !historyKinds.some((known) => known === kind)))
    return err(`The kind parameter must be one of ${historyKinds.join(", ")}`);
  if (!/^\d{1,5}$/.test(limit) || Number(limit) < 1 || Number(limit) > maxHistoryLimit)
    return err(`The limit parameter must be a number from 1 to ${maxHistoryLimit}`);
  if (after !== undefined && !/^\d{1,16}$/.test(after)) return err("The after parameter must be the ID of a history entry");
  const time = since === undefined ? undefined : readVersion(since);
  if (time && !time.ok) return time;
  return ok({
    kinds: [...new Set(kinds)],
    sinceMs: time ? Date.parse(time.value) : -Infinity,
    after: after === undefined ? undefined : Number(after),
    limit: Number(limit),
  });
}

/** The number of entries to examine before the server may pause the response. */
const entriesPerPiece = 2000;

/** @param length the length of the log at the time of the request; entries that are added later may not be durable yet */
function* historyPieces(
  log: readonly (StoredEntry | number)[],
  length: number,
  { kinds, sinceMs, after, limit }: HistoryQuery,
  isSelected: (appId: string) => boolean,
  lastFields: string,
): Generator<string> {
  const found: StoredEntry[] = [];
  const step = after === undefined ? -1 : 1;
  for (let i = after === undefined ? length - 1 : indexAfter(log, after); i >= 0 && i < length; i += step) {
    if (i % entriesPerPiece === 0 && i > 0) yield "";
    const entry = log[i];
    if (typeof entry !== "object" || entry.atMs < sinceMs || !kinds.includes(historyKindOf[entry.code])) continue;
    if (isSelected(entry.appId) && found.push(entry) > limit) break;
  }
  const shown = found.slice(0, limit);
  yield '{"entries":';
  yield* arrayPieces(step === 1 ? shown : shown.reverse(), (entry) => JSON.stringify(entryJson(entry)));
  yield `,"hasMore":${found.length > limit}${lastFields}}`;
}

function entryJson({ id, atMs, appId, ...facts }: StoredEntry): HistoryEntry {
  return { id, timestamp: timestampOf(atMs), appId, kind: historyKindOf[facts.code], ...facts, message: historyMessage(facts) };
}

function some(appIds: Iterable<string>, matches: (appId: string) => boolean): boolean {
  for (const appId of appIds) if (matches(appId)) return true;
  return false;
}

function memoized(decide: (appId: string) => boolean): (appId: string) => boolean {
  const known = new Map<string, boolean>();
  return (appId) => {
    if (!known.has(appId)) known.set(appId, decide(appId));
    return known.get(appId) === true;
  };
}
