import type { StoredJob } from "./run-spec.ts";

/** As in Slurm and Kubernetes. */
const graceSeconds = 30;

/** Adds the defaults of `POST /v1/runs`. Other jobs keep those of Metronome. */
export function withOneOffDefaults(job: StoredJob): StoredJob {
  const { run, base } = job;
  const { docker, artifacts, outputs = [], mem } = run;
  // The memory limit also covers /dev/shm, so Docker's 64 MB protect nothing.
  const needsShm = docker && !docker.parameters.some(({ key }) => key === "shm-size" || key === "ipc");
  const shm = { key: "shm-size", value: `${Math.ceil(Math.max(64, mem))}m` };
  return {
    ...job,
    run: {
      ...run,
      taskKillGracePeriodSeconds: run.taskKillGracePeriodSeconds ?? base?.taskKillGracePeriodSeconds ?? graceSeconds,
      ...(docker && artifacts.length + outputs.length > 0 && { startInSandbox: run.startInSandbox ?? true }),
      ...(needsShm && { docker: { ...docker, parameters: [...docker.parameters, shm] } }),
    },
  };
}
