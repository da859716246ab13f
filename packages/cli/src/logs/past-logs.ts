/** Prints what all present and past tasks of an app, job or project have written in a period. */
import type { LogGap, LogLine, LogRecord } from "@mesolite/api";
import { ClientError, machineName } from "@mesolite/client";
import { problemText } from "../cluster/error-text.ts";
import { marathonAt, required } from "../cluster/request.ts";
import { shortId } from "../cluster/task.ts";
import { inPlainWords } from "../report.ts";
import { note } from "./note.ts";
import { labelIn, type LogChoice, outputOf } from "./task-logs.ts";
import { timeText } from "./timed-log.ts";

/**
 * @returns the end of the period, or undefined if Marathon cannot search for this app
 * @throws CommandError
 */
export async function printPastLogs(
  app: string,
  options: LogChoice & { readonly tail?: number; readonly follow?: true },
): Promise<number | undefined> {
  const { since, until, grep, ignoreCase, tail = Infinity } = options;
  const stream = options.stdout === options.stderr ? undefined : options.stderr ? "stderr" : "stdout";
  const last = Number.isFinite(tail) ? tail : undefined;
  const records = marathonAt(options.marathon).logs({
    app,
    since: since && Math.max(0, since),
    until,
    grep,
    ignoreCase,
    stream,
    last,
  });
  const valueOf = async (next: ReturnType<typeof records.next>): Promise<LogRecord | undefined> =>
    (await required(next, ({ body }) => problemText(body))).value;
  const opening = records.next();
  const failure = await opening.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (failure instanceof ClientError && ![400, 401].includes(failure.status)) {
    if (failure.code !== "appNotFound")
      note(
        `earlier instances are not shown, because ${failure.status === 404 ? "Apache Marathon cannot search logs" : inPlainWords(failure.message)}`,
      );
    return undefined;
  }
  const { untilMs, isSingle = false } = (await valueOf(opening)) ?? {};
  const outputs = { stdout: outputOf("stdout", options), stderr: outputOf("stderr", options) };
  const [gaps, newest, tasks]: [LogGap[], LogLine[], Set<string>] = [[], [], new Set()];
  let hasEstimates = false;
  const printAll = async (lines: readonly LogLine[]): Promise<void> => {
    let run = "";
    for (const [index, { taskId: id, host, atMs, isEstimated = false, text, stream: name }] of lines.entries()) {
      if (!tasks.has(id) && tasks.add(id).size > 1 && isSingle)
        note(`continuing with ${shortId({ id })} on ${machineName(host)}`);
      hasEstimates ||= isEstimated;
      run += `${options.timestamps ? timeText(isEstimated ? undefined : atMs) : ""}${text}\n`;
      if (lines[index + 1]?.taskId === id && lines[index + 1]?.stream === name) continue;
      await outputs[name].write(Buffer.from(run), isSingle ? undefined : labelIn(app, id));
      run = "";
    }
  };
  for (let record; (record = await valueOf(records.next()));) {
    gaps.push(...(record.gaps ?? []));
    if (last === undefined) await printAll(record.lines ?? []);
    else newest.push(...(record.lines ?? []));
  }
  await printAll(newest.toReversed());
  // The client did not request the period before the oldest of these lines.
  const fromMs = newest.length === last ? (newest.at(-1)?.atMs ?? Infinity) : 0;
  for (const text of gapTexts(gaps.filter((gap) => (gap.untilMs ?? Infinity) > fromMs))) note(text);
  if (hasEstimates && since !== undefined) note("some lines have no recorded time and may be older than --since");
  if (tasks.size === 0 && tail > 0 && !options.follow)
    note(`found no ${grep === undefined ? "" : "matching "}line of ${app} in this period`);
  return untilMs;
}

function gapTexts(gaps: readonly LogGap[]): readonly string[] {
  const minuteOf = (timeMs = 0): string => `${new Date(timeMs).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  const texts = gaps.map(({ reason, host, taskId: id = "", untilMs, message }) => {
    if (reason === "expired") return `${machineName(host)} has no logs of instances that ended before ${minuteOf(untilMs)}`;
    if (reason === "rotated") return `log rotation has deleted lines of ${shortId({ id })} from before ${minuteOf(untilMs)}`;
    return `the lines ${id === "" ? "from" : `of ${shortId({ id })} on`} ${machineName(host)} may be missing: ${message}`;
  });
  return [...new Set(texts)];
}
