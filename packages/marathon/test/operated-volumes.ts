import type { Volume, VolumeOperation } from "@mesolite/api";
import type { TransferStatus } from "@mesolite/base";
import { expect } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

export const route = "/v2/volume-operations";
export const own = (containerPath: string, more = {}): object => ({ containerPath, persistent: { size: 100, ...more } });
export const named = (name: string): object => ({ containerPath: name, mode: "RW", named: { name, size: 50 } });
export const mounting = (id: string, ...volumes: object[]) => sleepApp(id, 1, { container: { type: "MESOS", volumes } });
export const move = { kind: "move", target: "/shop/db", to: "host-1" };

/** Starts the apps on host-0. */
export function running(...apps: object[]): FakeCluster {
  return runningWith({}, ...apps);
}

export function runningWith(config: object, ...apps: object[]): FakeCluster {
  const c = cluster(3, { backupRepository: "/backups", ...config });
  c.dispatch({ kind: "backupsChecked", listing: { backups: [], recorded: 0 } });
  c.away.add("agent-1").add("agent-2");
  for (const app of apps.length > 0 ? apps : [resident("/shop/db")]) expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  c.advance(7_000);
  c.away.clear();
  return c;
}

export function start(c: FakeCluster, request: object): string {
  const response = c.http("POST", route, request);
  expect(response.status, response.text).toBe(201);
  c.advance(3_000);
  return response.json.operations[0].id;
}

export const show = (c: FakeCluster, id: string): VolumeOperation => c.http("GET", `${route}/${id}`).json;
export const volumes = (c: FakeCluster): Volume[] => c.http("GET", "/v2/volumes").json.volumes;
export const summary = (c: FakeCluster): string[] =>
  volumes(c)
    .map((one) => `${one.host} ${one.retainedBecause ?? one.state}`)
    .sort();
export const hosts = (c: FakeCluster, id = "/shop/db"): string[] => c.running(id).map(({ agent }) => agent.hostname);
export const transfer = (c: FakeCluster) => [...c.transfers.values()][0]?.transfer;
export const reserved = (c: FakeCluster, agentId: string): string[] =>
  [...new Set(c.reservations.of(agentId).map(({ name }) => name))].sort();

/** Ends the oldest transfer. */
export function report(c: FakeCluster, status: Partial<TransferStatus> = {}): void {
  const [order] = c.transfers.values();
  if (!order) throw new Error("no transfer is running");
  const { id: transferId, operationId } = order;
  c.dispatch({
    kind: "transferReported",
    operationId,
    transferId,
    status: { state: "done", doneBytes: 1, snapshotId: transferId, ...status },
  });
}

export function finishAll(c: FakeCluster): void {
  for (let i = 0; i < 30 && c.marathon.state.volumeOperations.active.size > 0; i++) {
    if (c.transfers.size > 0) report(c);
    c.advance(1_000);
  }
}

export function run(c: FakeCluster, request: object): VolumeOperation {
  const id = start(c, request);
  finishAll(c);
  const operation = show(c, id);
  expect(operation.step, operation.message).toBe("done");
  return operation;
}

/** Starts a move, and takes it to a step. */
export function moveUntil(c: FakeCluster, step: string): string {
  const { id } = c.http("POST", route, move).json.operations[0];
  if (step !== "reserving") c.advance(3_000);
  c.obeysKills = step !== "stopping";
  if (step !== "reserving" && step !== "copying") report(c);
  if (step === "starting") report(c);
  c.obeysKills = true;
  expect(show(c, id).step).toBe(step);
  return id;
}

export function loseFirstAgent(c: FakeCluster, state: "TASK_UNREACHABLE" | "TASK_GONE_BY_OPERATOR"): string[] {
  c.away.add("agent-0");
  const ids = c.running().map(({ info }) => info.task_id.value);
  for (const id of ids) c.update(id, state);
  return ids;
}
