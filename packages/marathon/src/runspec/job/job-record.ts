/** Releases 0.4.0 and 0.5.0 stored a job with `run.app` with a command that fails, and the real one in another field. */
import type { StoredJob } from "./run-spec.ts";

type JobRecord = StoredJob & { readonly command?: Pick<StoredJob["run"], "cmd" | "args"> };

export function jobOfRecord({ command, ...job }: JobRecord): StoredJob {
  return command ? { ...job, run: { ...job.run, cmd: command.cmd, args: command.args } } : job;
}
