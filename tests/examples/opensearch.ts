// OpenSearch enforces its bootstrap checks unless its addresses are in 127.0.0.0/8, and one check needs 65,535 open files. If the
// hard limit is lower, the separate machines therefore get addresses in that range. OpenSearch then runs in development mode, and
// logs each failed check as a warning.
import { expect } from "vitest";
import { has } from "../support/needs.ts";
import type { ExampleCluster } from "./example-cluster.ts";

/** Returns the `network` for a cluster of separate machines that runs OpenSearch. */
export function openSearchNetwork(): string | undefined {
  return has("openFiles") ? undefined : "127.77.0";
}

/** Asserts that the three running nodes would also start in production mode, given enough open files. */
export async function expectBootstrapChecksToPass(cluster: ExampleCluster): Promise<void> {
  const log = await cluster.type(`mesolite logs --stderr -n all ${cluster.group}/elasticsearch`);
  const failures = [...log.matchAll(/WARN +BootstrapChecks: (.*)/g)].map(([, message]) => message);
  const openFiles = expect.stringMatching(/^max file descriptors .* increase to at least \[65535\]/);
  expect(failures, log).toEqual(has("openFiles") ? [] : [openFiles, openFiles, openFiles]);
}
