import type { Cause, Explanation } from "@mesolite/api";

/** The causes that describe an app that runs as defined, or an idle job. A job is idle until its next run is due. */
const normalCauses: ReadonlySet<Cause["kind"]> = new Set([
  "nothingToLaunch",
  "complete",
  "dataOutsideVolumes",
  "dataOfEndedTask",
  "notDue",
  "noSchedule",
  "waitsForJobs",
  "disabled",
  "over",
]);

/** Whether an app or job is not running as defined, has failed recently, or cannot receive its traffic. */
export function hasProblem({ jobId, running, wanted, causes, trafficProblems = [] }: Explanation): boolean {
  const complete = causes.find((cause) => cause.kind === "complete")?.instances ?? 0;
  if (jobId === undefined && running + complete !== wanted) return true;
  return trafficProblems.length > 0 || causes.some(({ kind }) => !normalCauses.has(kind));
}
