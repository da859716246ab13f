import type { Core, Recordable } from "@mesolite/base";
import { packState } from "./pack-state.ts";
import { openRecording, RecordingError } from "./read-recording.ts";
import { replayCore } from "./replay-core.ts";
import { writeSnapshotFile } from "./snapshot-file.ts";

/**
 * Writes a snapshot of the state before a segment, so that older segments can be deleted. The state comes from replaying the
 * recording from its last snapshot, not from the live core, which keeps running. This is synchronous and takes as long as the
 * replay.
 * @throws RecordingError if the replay diverges from the recorded states, in which case nothing is written
 */
export function writeSnapshot<C extends Core<never, unknown>>(
  directory: string,
  segment: number,
  recordable: Recordable<C>,
): void {
  const recording = openRecording(directory);
  const from = recording.starts.findLast((start) => start < segment);
  if (from === undefined)
    throw new RecordingError(`${directory}: there is no starting point for a replay before segment ${segment}`);
  const replay = replayCore({ recordable, recording, from, beforeSegment: segment });
  if (replay.end === "broken")
    throw new RecordingError(`${directory}: the replay failed with an internal error: ${String(replay.failure)}`);
  if (replay.differing.length > 0)
    throw new RecordingError(
      `${directory}: the replayed state differs from the recorded state after ${replay.differing.join(", ")} events`,
    );
  const { core, events, firstMs, lastMs, hash } = replay;
  const { core: kind, version } = recording.head;
  const head = { format: 1, core: kind, version, segment, events, firstMs, lastMs, hash } as const;
  writeSnapshotFile(directory, { head, image: packState(core, recordable.classes) });
}
