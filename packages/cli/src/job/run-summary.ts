import type { FinishedJobRun, Job, JobRun } from "@mesolite/api";

const maxRanges = 20;

export function progressText(
  { total, running, succeeded, failed = 0 }: NonNullable<JobRun["ranks"]>,
  isStopping: boolean,
): string {
  const waiting = isStopping ? 0 : total - running - succeeded - failed;
  return `${running} running, ${waiting > 0 ? `${waiting} waiting, ` : ""}${failed > 0 ? `${failed} failed, ` : ""}${succeeded} of ${total} done`;
}

/** Returns the result of an array with the commands that follow from it, or how to resume another stopped run. */
export function runSummary({ id, parallelism = 1, run: { outputs } }: Job, run: FinishedJobRun): string | undefined {
  const { unfinishedRanks: ranks, lastTask, reason } = run;
  if (!ranks) return reason && outputs && `To continue from its outputs, run "mesolite job run ${id} --resume"`;
  const succeeded = `${parallelism - ranks.length} of ${parallelism} ranks succeeded`;
  if (ranks.length === 0) return succeeded;
  const example = lastTask?.rank !== undefined && ranks.includes(lastTask.rank) ? lastTask.rank : ranks[0];
  return `${succeeded}. ${reason ? "Not finished" : "Failed"}: ${rangesText(ranks)}. See "mesolite logs ${id} --rank ${example}", and repeat only these with "mesolite job run ${id} --resume"`;
}

function rangesText(ranks: readonly number[]): string {
  const firsts = ranks.filter((rank, i) => ranks[i - 1] !== rank - 1);
  const lasts = ranks.filter((rank, i) => ranks[i + 1] !== rank + 1);
  const ranges = firsts.map((first, i) => (first === lasts[i] ? `${first}` : `${first}-${lasts[i]}`));
  return ranges.slice(0, maxRanges).join(", ") + (ranges.length > maxRanges ? " and more" : "");
}
