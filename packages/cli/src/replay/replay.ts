import { join } from "node:path";
import { StartError } from "@mesolite/service";
import { recordedMaster } from "@mesolite/master";
import { listRecordings, openRecording, RecordingError, type RecordingReader, type Replay, replayCore } from "@mesolite/runtime";
import { iso, stateReport } from "./state-report.ts";
import { untilMs } from "./until.ts";

export interface ReplayOptions {
  readonly until?: string | undefined;
  /** Selects one of the recordings in the directory. Defaults to the newest. */
  readonly recording?: string | undefined;
}

/**
 * Replays a recording made with `mesos-master --record=DIR`.
 * @returns the text to print and the exit status, which is 1 if the state differs from the recording or the core crashes
 * @throws StartError if the recording cannot be read
 */
export function replay(dir: string, options: ReplayOptions): { readonly text: string; readonly exitStatus: number } {
  try {
    return run(dir, options);
  } catch (error) {
    if (error instanceof RecordingError) throw new StartError(`mesolite replay: ${error.message}`);
    throw error;
  }
}

function run(dir: string, options: ReplayOptions): { readonly text: string; readonly exitStatus: number } {
  const names = listRecordings(dir);
  const name = options.recording ?? names.at(-1) ?? "";
  if (!names.includes(name))
    throw new StartError(`mesolite replay: --recording ${name}: not found; ${dir} contains ${names.join(", ")}`);
  const recording = openRecording(join(dir, name));
  if (recording.head.core !== "master")
    throw new StartError(
      `mesolite replay: ${name} is a recording of a ${recording.head.core}; only master recordings can be replayed`,
    );
  const until = options.until === undefined ? undefined : momentOf(options.until, recording);
  const { core, ...replayed } = replayCore({ recordable: recordedMaster, recording, untilMs: until?.ms, from: until?.from });
  const older =
    names.length === 1 ? [] : [`(${names.length} recordings found; select another with --recording NAME: ${names.join(", ")})`];
  const lines = [`Recording ${name}`, ...older, ...outcome(replayed)];
  if (until) lines.push("", `State at ${iso(until.ms)}`, "", stateReport(core, until.ms));
  const isAsRecorded = replayed.differing.length === 0 && replayed.end !== "broken";
  return { text: `${lines.join("\n").trimEnd()}\n`, exitStatus: isAsRecorded ? 0 : 1 };
}

/**
 * Parses `--until`, and finds the segment at which to start the replay. This is the last possible starting segment that does not
 * begin after that time.
 */
function momentOf(text: string, recording: RecordingReader): { readonly ms: number; readonly from: number } {
  const starts = recording.starts.map((segment) => ({ segment, ...beginningOf(recording, segment) }));
  const moment = untilMs(text, starts[0]?.firstMs ?? 0);
  if ("problem" in moment) throw new StartError(`mesolite replay: ${moment.problem}`);
  const from = starts.findLast(({ fromMs }) => fromMs <= moment.ms);
  if (from) return { ms: moment.ms, from: from.segment };
  const { firstMs = 0, fromMs = 0 } = starts[0] ?? {};
  const removed = firstMs < fromMs ? `; earlier events (since ${iso(firstMs)}) were deleted, see --record_max_size` : "";
  throw new StartError(`mesolite replay: --until ${text}: the recording begins at ${iso(fromMs)}${removed}`);
}

/** Returns the time of the master's first event, and the time at which a replay from this segment starts. */
function beginningOf(recording: RecordingReader, segment: number): { readonly firstMs: number; readonly fromMs: number } {
  const snapshot = recording.snapshotHead(segment);
  if (snapshot) return { firstMs: snapshot.firstMs, fromMs: snapshot.lastMs };
  let startMs = 0;
  recording.read(segment, (line) => {
    if (line.kind === "event") startMs = line.nowMs;
    return line.kind !== "event";
  });
  return { firstMs: startMs, fromMs: startMs };
}

function outcome(replay: Omit<Replay<unknown>, "core">): string[] {
  const { events, replayed, fromMs, lastMs, compared, differing, hash, end, failure } = replay;
  const before = events === replayed ? "" : `, after a snapshot that covers ${events - replayed} earlier events`;
  return [
    `${replayed} events from ${iso(fromMs)} to ${iso(lastMs)}${before}${endings[end]}`,
    ...(failure === undefined
      ? []
      : [`The last event crashed the core: ${failure instanceof Error ? (failure.stack ?? failure.message) : String(failure)}`]),
    `State hash ${hash}`,
    comparison(compared, differing),
  ];
}

const endings: Readonly<Record<Replay<unknown>["end"], string>> = {
  closed: "",
  stopped: " (more events follow)",
  cut: "; the master exited without closing the recording, so the last events may be missing",
  broken: "",
};

function comparison(compared: number, differing: readonly number[]): string {
  if (differing.length > 0)
    return `The state DIFFERS from the recording after ${differing.slice(0, 10).join(", ")} events: either another Mesolite version made the recording, or the master's logic is not deterministic`;
  if (compared === 0) return "The replayed events contain no recorded hash to compare with";
  const moments = compared === 1 ? "at the only checkpoint" : `at all ${compared} checkpoints`;
  return `The state matches the recording ${moments}`;
}
