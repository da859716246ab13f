/** The search of task logs. Apache Mesos and Marathon have none. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

const stream = enumOf(["stdout", "stderr"], "The stream.");
const time = (what: string): ReturnType<typeof integer> => integer(`${what}, in milliseconds since the epoch.`);

export const logQueryFields = {
  app: string("The ID of an app, pod or group, or the path of a job."),
  since: time("The earliest time").optional(),
  until: time("The time before which the lines were written. The default is now").optional(),
  grep: string("A JavaScript regular expression that each line must contain.").optional(),
  ignoreCase: boolean("Makes `grep` ignore the case.").optional(),
  stream: stream.describe("The default is both.").optional(),
  last: integer("Returns only this many lines, newest first. The default is all lines, oldest first.").optional(),
};

export type LogQuery = { readonly app: string } & {
  readonly [Name in keyof typeof logQueryFields]?: Infer<(typeof logQueryFields)[Name]> | undefined;
};

const logLineSchema = object(
  {
    atMs: time("When the task wrote the line"),
    isEstimated: boolean("Whether the line has no recorded time, and may be older.").optional(),
    taskId: string("The task."),
    host: string("The task's machine."),
    stream,
    text: string("The line, without its line break. A line of more than 1 MiB is split."),
  },
  "A line of a log.",
);
export type LogLine = Infer<typeof logLineSchema>;

const logGapSchema = object(
  {
    reason: string(
      "`unavailable`: the machine was not searched completely. `expired`: it has deleted the logs of the tasks that ended before `untilMs`. `rotated`: rotation has deleted a task's lines before `untilMs`. `unreadable`: a task's log cannot be read. `split`: a line of more than 1 MiB was searched in pieces.",
    ),
    host: string("The machine."),
    taskId: string("The task.").optional(),
    untilMs: time("The end of the missing period").optional(),
    message: string("The error, in English.").optional(),
  },
  "A part of the period whose lines may be missing.",
);
export type LogGap = Infer<typeof logGapSchema>;

export const logRecordSchema = object(
  {
    untilMs: time("In the first record, the end of the period").optional(),
    isSingle: boolean("In the first record, whether `app` is an app or job that runs at most one task.").optional(),
    lines: array(logLineSchema, "The next lines.").optional(),
    gaps: array(logGapSchema, "What the search has missed.").optional(),
    isLast: boolean("Marks the last record. A response without it was cut short.").optional(),
    error: object(
      { code: enumOf(["patternTooSlow"], "The error code."), message: string("The error, in English.") },
      "In place of `isLast`, the reason why the search has failed.",
    ).optional(),
  },
  "One line of the response to a search. An empty record shows that the search continues.",
).named("LogRecord");
export type LogRecord = Infer<typeof logRecordSchema>;
