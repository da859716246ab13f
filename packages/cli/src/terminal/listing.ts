/** The output that all listings share: a table by default, `--json` and `--watch`. */
import { setTimeout as sleep } from "node:timers/promises";
import { escapeControls } from "@mesolite/base/one-line";
import type { Command } from "commander";
import { CommandError, CredentialsError } from "../report.ts";
import { columns } from "./columns.ts";
import { cleanText, exitOnBrokenPipe, print } from "./print.ts";

export interface ListingOptions {
  readonly json?: true;
  readonly watch?: true;
}

/** The result of one query. */
export interface Listing {
  /** The value that `--json` prints. Leave out ages and other values that change by themselves: `--watch` reports every change. */
  readonly json: unknown;
  /** Formats the result for people. @param width the terminal width, or 0 if lines must not be truncated */
  text(width: number): string;
  /** Printed on stderr instead of an empty text, for example "There are no apps." */
  readonly empty?: string | undefined;
  /** Printed on stderr, also with `--json`. Empty entries are skipped. */
  readonly warnings?: readonly (string | undefined)[] | undefined;
  /** Whether to print the JSON on one line instead of indenting it. */
  readonly isCompact?: boolean;
}

/** The environment of a listing. Tests replace it. */
export interface ListingIo {
  readonly stdout: NodeJS.WritableStream & Partial<Pick<NodeJS.WriteStream, "isTTY" | "columns" | "rows">>;
  readonly stderr: NodeJS.WritableStream;
  /** Waits until the next query is due. Returns false to stop watching. */
  wait(): Promise<boolean>;
}

/** The time from the end of one query to the start of the next, so that a slow server never has two requests from one watch. */
const watchIntervalMs = 2_000;

const processIo: ListingIo = { stdout: process.stdout, stderr: process.stderr, wait: () => sleep(watchIntervalMs, true) };

/** Adds `--json` and `--watch` to a command whose action calls {@link showListing}. */
export function addListingOptions(command: Command): Command {
  return command
    .option("--json", "print the result as JSON")
    .option("-w, --watch", "keep the output up to date until Ctrl-C; with --json, print one line for each change")
    .hook("preAction", () => void (command.opts<ListingOptions>().watch && exitOnBrokenPipe()));
}

/** Formats a table whose cells may contain any text from the cluster. Returns "" if there are no rows. */
export function table(header: readonly string[], rows: readonly (readonly string[])[], width = 0): string {
  return rows.length === 0 ? "" : columns([header, ...rows.map((row) => row.map(cleanText))], width);
}

/** Formats the fields of one object, one on each line. Fields without a value are omitted. */
export function fieldLines(fields: Readonly<Record<string, string | undefined>>): string {
  return columns(Object.entries(fields).flatMap(([label, value]) => (value ? [[`${label}:`, cleanText(value)]] : [])));
}

/** Joins texts with blank lines, and skips the empty ones. */
export function sections(...texts: readonly string[]): string {
  return texts.filter((text) => text !== "").join("\n");
}

/**
 * Prints a listing once, or repeatedly with `--watch`. A watch continues after a failed query, so that it survives a failover.
 * @throws CommandError if the first query fails
 */
export async function showListing(options: ListingOptions, query: () => Promise<Listing>, io = processIo): Promise<void> {
  let listing = await query();
  if (!options.watch) return printOnce(listing, options, io);
  const update = io.stdout.isTTY && !options.json ? screenUpdater(io) : changePrinter(options, io);
  await update(listing, undefined);
  while (await io.wait()) {
    let failure: string | undefined;
    try {
      listing = await query();
    } catch (error) {
      if (!(error instanceof CommandError) || error instanceof CredentialsError) throw error;
      failure = `${error.message}\nThe output may be out of date. Retrying.`;
    }
    await update(listing, failure);
  }
}

async function printOnce(listing: Listing, { json }: ListingOptions, { stdout, stderr }: ListingIo): Promise<void> {
  const output = json
    ? `${JSON.stringify(listing.json, null, listing.isCompact ? 0 : 2)}\n`
    : listing.text(stdout.isTTY ? (stdout.columns ?? 0) : 0);
  const notes = notesOf(listing, output, undefined);
  if (notes !== "") await print(notes, stderr);
  if (output !== "") await print(output, stdout);
}

function notesOf({ warnings = [], empty }: Listing, output: string, failure: string | undefined): string {
  const notes = [failure, ...warnings, output === "" ? empty : undefined];
  return notes.map((note) => (note ? `${note.trimEnd()}\n` : "")).join("");
}

/** @param failure the error message if the last query failed; `listing` is then the previous result */
type Update = (listing: Listing, failure: string | undefined) => Promise<void>;

/** For pipes, files and `--json`: prints the whole listing again whenever its data changes. */
function changePrinter({ json }: ListingOptions, { stdout, stderr }: ListingIo): Update {
  let last = { data: "", output: "", notes: "" };
  return async (listing, failure) => {
    const data = `${JSON.stringify(listing.json)}\n`;
    const output = data === last.data ? last.output : json ? data : listing.text(0);
    const notes = notesOf(listing, output, failure);
    if (notes !== last.notes && notes !== "") await print(notes, stderr);
    if (output !== last.output && output !== "") await print(json || last.output === "" ? output : `\n${output}`, stdout);
    last = { data, output, notes };
  };
}

const [home, clearLine, clearBelow] = ["\u001b[H", "\u001b[K", "\u001b[J"];

/** For terminals: redraws the screen. The last listing stays visible after Ctrl-C. */
function screenUpdater({ stdout }: ListingIo): Update {
  let isFirst = true;
  return (listing, failure) => {
    // A serial console reports a size of 0.
    const [width, height] = [stdout.columns || 80, stdout.rows || 24];
    const text = listing.text(width);
    const lines = `${notesOf(listing, text, failure)}${text}`.trimEnd().split("\n");
    const shown = fitted(lines, width, Math.max(2, height - 1));
    // The line breaks move the previous content of the screen to the scrollback buffer.
    const start = isFirst ? "\n".repeat(height - 1) : "";
    isFirst = false;
    return print(Buffer.from(`${start}${home}${shown.map((line) => `${clearLine}${line}\n`).join("")}${clearBelow}`), stdout);
  };
}

/** Wraps the lines at the width of the screen, and replaces those that exceed its height with their count. */
function fitted(lines: readonly string[], width: number, height: number): string[] {
  const piece = new RegExp(`.{1,${width}}`, "gu");
  const wrapped = lines.slice(0, height).flatMap((line) => escapeControls(line).match(piece) ?? [""]);
  const total = wrapped.length + Math.max(0, lines.length - height);
  return total <= height ? wrapped : [...wrapped.slice(0, height - 1), `… ${total - height + 1} more lines`];
}
