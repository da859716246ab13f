// Inspects and breaks the apps of an example cluster, with the commands that a user would run.
import type { ServiceEndpoint, ServiceStatus } from "@mesolite/api";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExampleCluster } from "./example-cluster.ts";

/** Java servers start slowly on a busy machine. */
export const serverTimeoutMs = 600_000;

/** Returns the instances of an app with `instanceNumbers`, ordered by number. */
export async function instancesOf(cluster: ExampleCluster, app: string): Promise<readonly ServiceEndpoint[]> {
  const [service] = JSON.parse(await cluster.type(`mesolite services --json ${app} 2> /dev/null`)) as readonly ServiceStatus[];
  return (service?.endpoints ?? []).toSorted((a, b) => (a.number ?? 0) - (b.number ?? 0));
}

export async function instanceOf(cluster: ExampleCluster, app: string, number: number): Promise<ServiceEndpoint> {
  const instance = (await instancesOf(cluster, app)).find((one) => one.number === number);
  if (instance === undefined) throw new Error(`${app} has no instance ${number}`);
  return instance;
}

/** Destroys an instance with its volume, and waits until its replacement has been placed. */
export async function wipe(cluster: ExampleCluster, app: string, number: number): Promise<void> {
  const { id, instanceId } = await instanceOf(cluster, app, number);
  await cluster.type(`mesolite kill --wipe --yes ${id}`);
  await waitFor(cluster, app, `replaces instance ${number}`, async () => {
    return (await instanceOf(cluster, app, number)).instanceId !== instanceId;
  });
}

export function waitForState(
  cluster: ExampleCluster,
  app: string,
  number: number,
  state: ServiceEndpoint["state"],
): Promise<void> {
  return waitFor(
    cluster,
    app,
    `instance ${number} is ${state}`,
    async () => (await instanceOf(cluster, app, number)).state === state,
  );
}

/** Waits until the output of `mesolite explain` contains the text. */
export function waitForExplanation(cluster: ExampleCluster, app: string, text: string): Promise<void> {
  return waitFor(cluster, app, `explain shows "${text}"`, async () => (await explain(cluster, app)).includes(text));
}

/** Sends a signal to the server that listens on a port of the instance's address. */
export async function signalServer(
  cluster: ExampleCluster,
  instance: ServiceEndpoint,
  port: number,
  signal: "STOP" | "CONT",
): Promise<void> {
  const [pid] =
    /(?<=pid=)\d+/.exec(await cluster.type(`mesolite exec ${instance.id} -- ss -Hltnp src ${instance.ipAddress}:${port}`)) ?? [];
  await cluster.type(`mesolite exec ${instance.id} -- sh -c 'kill -${signal} ${pid}'`);
}

/**
 * Polls a condition with long pauses, because each poll starts the CLI. An error counts as false.
 * @throws after `serverTimeoutMs`, with the app's diagnosis
 */
export async function waitFor(cluster: ExampleCluster, app: string, what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + serverTimeoutMs;
  let cause: unknown;
  while (performance.now() < deadline) {
    try {
      if (await holds()) return;
    } catch (error) {
      cause = error;
    }
    await sleep(3_000);
  }
  throw new Error(`${app}: ${what}: not within ${serverTimeoutMs} ms\n${await explain(cluster, app)}`, { cause });
}

function explain(cluster: ExampleCluster, app: string): Promise<string> {
  return cluster.type(`mesolite explain ${app} || true`);
}
