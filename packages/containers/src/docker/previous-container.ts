/**
 * When an app gets a persistent volume at a path where it had an anonymous Docker volume, the data is still in the app's previous
 * container, which the engine keeps for `--docker_remove_delay`. Like Compose, the agent hands that data to the new container.
 */
import { posix } from "node:path";
import type { ContainerSpec } from "@mesolite/base";
import { type DockerSettings, ownerLabel } from "./create-body.ts";
import { inspect } from "./docker-recovery.ts";
import type { Engine, InspectResponse } from "./engine.ts";

interface Listed {
  readonly Id: string;
  readonly Created: number;
  readonly Labels: Readonly<Record<string, string>>;
}

/** An app that fails repeatedly leaves many containers, of which only the last ones matter. */
const maxCandidates = 100;

/** Returns the app's last containers that had an anonymous volume at `target`, newest first: one for each replica. */
export async function previousContainers(
  engine: Engine,
  { ownerTag, sandboxDirectory }: DockerSettings,
  { taskId, frameworkId }: ContainerSpec,
  target: string,
): Promise<readonly InspectResponse[]> {
  const app = appOf(taskId);
  if (app === undefined) return [];
  const query = { all: "1", filters: JSON.stringify({ label: [`${ownerLabel}=${ownerTag}`] }) };
  const listed = await engine.call<readonly Listed[]>({ method: "GET", path: "/containers/json", query });
  const ofApp = listed
    .filter(({ Labels }) => appOf(Labels["MESOS_TASK_ID"] ?? "") === app)
    .toSorted((a, b) => b.Created - a.Created);
  const found: InspectResponse[] = [];
  for (const { Id } of ofApp.slice(0, maxCandidates)) {
    const container = await inspect(engine, Id);
    if (!container || container.State.Status === "created") continue;
    const mountAt = (path: string) => container.Mounts?.find(({ Destination }) => posix.resolve("/", Destination) === path);
    // Any framework can choose a task's ID and labels, but the agent chooses the path of the sandbox.
    const isOwn = mountAt(sandboxDirectory)?.Source.includes(`/frameworks/${frameworkId}/executors/${app}.instance-`);
    if (isOwn && /^[0-9a-f]{64}$/.test(mountAt(target)?.Name ?? "")) found.push(container);
  }
  const startOf = ({ State }: InspectResponse): number => Date.parse(State.StartedAt ?? "");
  const lastStartMs = Math.max(...found.map(startOf));
  return found
    .filter((one) => one.State.Running || startOf(one) === lastStartMs || Date.parse(one.State.FinishedAt) >= lastStartMs)
    .toSorted((a, b) => startOf(b) - startOf(a));
}

function appOf(taskId: string): string | undefined {
  return /^(.+)\.instance-[^.]+\._app\.\d+$/.exec(taskId)?.[1];
}
