import { setTimeout as sleep } from "node:timers/promises";
import { type History, type HistoryEntry, type HistoryKind, maxHistoryLimit } from "@mesolite/api";
import type { Addresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { marathonAt, required } from "../cluster/request.ts";
import { CommandError, CredentialsError } from "../report.ts";
import type { ListingIo, ListingOptions } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { HistoryTable, restartsText } from "./history-table.ts";

export interface HistoryOptions extends Pick<Addresses, "marathon">, ListingOptions {
  /** An ISO 8601 time. */
  readonly since?: string;
  readonly kind?: readonly HistoryKind[];
  readonly limit?: number;
}

/** A poll for new entries is cheap, because Marathon starts at the ID of the last entry. */
const pollIntervalMs = 1_000;

const processIo: ListingIo = { stdout: process.stdout, stderr: process.stderr, wait: () => sleep(pollIntervalMs, true) };

/** Runs `history` or `events`. They list the same entries, and `history` adds the restart count. */
export async function showHistory(
  command: "history" | "events",
  app: string | undefined,
  options: HistoryOptions,
  io = processIo,
): Promise<void> {
  const { json, watch, since, limit = since === undefined ? undefined : maxHistoryLimit } = options;
  if (app === "") throw new CommandError("The app ID is empty. Specify an ID such as /shop/web.");
  const { entries, hasMore, restarts } = await fetchHistory(app, options, { limit });
  const isOfOneApp = command === "history" && (restarts !== undefined || entries.every(({ appId }) => isSameId(appId, app)));
  const table = new HistoryTable(!isOfOneApp);
  const format = (some: readonly HistoryEntry[]): string =>
    json ? some.map((entry) => `${JSON.stringify(entry)}\n`).join("") : table.lines(some);
  if (hasMore) await print(`Showing the newest ${entries.length} entries. Use --since or --limit to see more.\n`, io.stderr);
  if (json && !watch)
    return print(`${JSON.stringify(command === "history" ? { restarts, entries } : entries, null, 2)}\n`, io.stdout);
  if (!json && command === "history" && restarts) await print(`${restartsText(restarts)}\n\n`, io.stdout);
  if (entries.length === 0 && !watch) await print("There are no matching events.\n", io.stderr);
  await print(format(entries), io.stdout);
  if (watch) await follow((after) => fetchHistory(app, options, { after }), entries.at(-1)?.id ?? 0, format, io);
}

/** Prints each new entry once. Continues after a failed request, so that no entry is lost in a failover. */
async function follow(
  fetchAfter: (id: number) => Promise<History>,
  firstId: number,
  format: (entries: readonly HistoryEntry[]) => string,
  io: ListingIo,
): Promise<void> {
  let [lastId, hasMore, isFailing] = [firstId, false, false];
  while (hasMore || (await io.wait())) {
    try {
      const history = await fetchAfter(lastId);
      await print(format(history.entries), io.stdout);
      [lastId, hasMore, isFailing] = [history.entries.at(-1)?.id ?? lastId, history.hasMore, false];
    } catch (error) {
      if (!(error instanceof CommandError) || error instanceof CredentialsError) throw error;
      if (!isFailing) await print(`${error.message}\nRetrying.\n`, io.stderr);
      [hasMore, isFailing] = [false, true];
    }
  }
}

function fetchHistory(
  app: string | undefined,
  { marathon, kind, since }: HistoryOptions,
  page: { readonly limit?: number | undefined; readonly after?: number },
): Promise<History> {
  return required(marathonAt(marathon).history({ app, kind, since, ...page }), ({ code, status, body, url }) => {
    if (code === "appNotFound")
      return `No app, pod or group ${app} exists or has a history. For the runs of a job, use "mesolite job JOB".`;
    if (status === 404) return "This Marathon keeps no history: it is Apache Marathon.";
    return `${url} returned ${status}: ${problemText(body).slice(0, 300)}`;
  });
}

function isSameId(appId: string, typed = ""): boolean {
  return appId === `/${typed.split("/").filter(Boolean).join("/")}`;
}
