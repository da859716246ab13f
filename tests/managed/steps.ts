// The ordered steps of a test that changes one cluster, and the HTTP load that runs during some of them.
import { copyFileSync } from "node:fs";
import { test } from "vitest";
import { eventually } from "../support/eventually.ts";
import type { Program } from "../support/program.ts";
import type { TestMachine } from "../support/machines/cluster-machines.ts";

/** A step is never retried, because it changes the cluster. After a failure, the remaining steps fail immediately. */
export function orderedSteps(logTails: () => string | undefined): (title: string, run: () => Promise<void>) => void {
  let failedStep: string | undefined;
  return (title, run) =>
    test(title, { retry: 0, timeout: 400_000 }, async ({ onTestFailed }) => {
      if (failedStep !== undefined) throw new Error(`Not run, because this step failed: ${failedStep}`);
      onTestFailed(() => console.log(logTails()));
      failedStep = title;
      await run();
      failedStep = undefined;
    });
}

/** Starts http-load.mjs on a machine, and waits for its first responses. */
export async function startLoad(client: TestMachine, host: string, proxies: readonly string[]): Promise<Program> {
  copyFileSync(`${import.meta.dirname}/http-load.mjs`, client.pathOf(`${client.home}/http-load.mjs`));
  const load = client.start(`exec node http-load.mjs ${host} ${proxies.join(" ")}`);
  await eventually("the load has started", () => requestsOf(load).length >= 50);
  return load;
}

export function requestsOf(load: Program): { startedMs: number; durationMs: number; outcome: string }[] {
  return [...load.output().matchAll(/^(\d+) (\d+) (\S+)\n/gm)].map(([, startedMs, durationMs, outcome = ""]) => ({
    startedMs: Number(startedMs),
    durationMs: Number(durationMs),
    outcome,
  }));
}
