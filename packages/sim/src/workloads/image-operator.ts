import { type Random, storedImageText } from "@mesolite/base";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const appId = "/image";

/** The first machine gets Docker only before the third start of its agent. */
export function hasDocker(machineIndex: number, start: number): boolean {
  return machineIndex > 0 || start >= 3;
}

function imageOf(tag: number): string {
  return tag % 3 === 0 ? storedImageText({ name: "team/app", id: `${tag}`.padStart(64, "0") }) : `app:${tag}`;
}

/**
 * Keeps deploying new images of one app, with both container types.
 * @returns a function that stops the operator
 */
export function startImageOperator(
  queue: EventQueue,
  random: Random,
  leader: () => MarathonNode | undefined,
  operator: MarathonOperator,
): () => void {
  let isStopped = false;
  function act(): void {
    if (isStopped) return;
    queue.after(10_000 + random.int(30_000), act);
    const state = leader()?.marathon?.state;
    if (!state || state.deployments.ofApp(appId).length > 0) return;
    const container = { type: random.pick(["DOCKER", "MESOS"]), docker: { image: imageOf(random.int(1_000_000)) } };
    const body = { id: appId, cmd: "run", cpus: 0.01, mem: 8, instances: 2, maxLaunchDelaySeconds: 60, container };
    if (state.root.apps.has(appId)) operator.write("update", appId, { method: "PUT", path: `/v2/apps${appId}`, body });
    else operator.write("create", appId, { method: "POST", path: "/v2/apps", body });
  }
  queue.after(10_000, act);
  return () => void (isStopped = true);
}
