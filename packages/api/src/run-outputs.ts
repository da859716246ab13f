/** The place of the outputs of job runs in the artifact store: `/GROUP/run-outputs/NAME/RUN/RANK.tar`. */

export const outputRetentionDays = 14;

export function outputsDirectory(jobId: string): string {
  const segments = jobId.split(".");
  return ["", ...segments.slice(0, -1), "run-outputs", segments.at(-1)].join("/");
}

export function outputsPath(jobId: string, runId: string, rank: number): string {
  return `${outputsDirectory(jobId)}/${runId}/${rank}.tar`;
}

export function parseOutputsPath(path: string): { readonly runId: string; readonly rank: number } | undefined {
  const [, runId, rank] = /\/run-outputs\/[a-z\d-]+\/(\d{14}[A-Z]\w{4})\/(\d+)\.tar$/.exec(path) ?? [];
  return runId === undefined ? undefined : { runId, rank: Number(rank) };
}
