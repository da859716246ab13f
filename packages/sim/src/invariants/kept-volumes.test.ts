import type { AgentRecord } from "@mesolite/master";
import type { Resource } from "@mesolite/resources";
import { expect, it } from "vitest";
import { checkReleased, checkReservations, KeptVolumes } from "./kept-volumes.ts";

const path = "/sim/volumes/roles/keeper/v";
const make = { kind: "make", id: "1", path } as const;
const remove = { kind: "remove", id: "2", path, to: "/sim/volumes/destroyed/2", isMount: false } as const;

it("detects a volume that is destroyed without a request", () => {
  const kept = new KeptVolumes(() => false);
  kept.arrange([make]);
  expect(() => kept.arrange([remove])).toThrow("without a request");
});

it("detects a volume that lost its data, but accepts steps that are repeated after a crash", () => {
  const kept = new KeptVolumes(() => true);
  kept.arrange([make, remove]);
  kept.arrange([make, remove]);
  expect(() => kept.arrange([{ ...make, id: "3" }])).toThrow("its data is lost");
});

it("detects a task that starts without its volume", () => {
  const kept = new KeptVolumes(() => false);
  const volumes = [{ hostPath: path, containerPath: "data", readOnly: false, isPersistent: true }];
  const spec = { taskId: "t", volumes } as unknown as Parameters<KeptVolumes["launched"]>[0];
  expect(() => kept.launched(spec)).toThrow("task t starts without");
  kept.arrange([make]);
  expect(() => kept.launched(spec)).not.toThrow();
});

const volume: Resource = {
  name: "disk",
  type: "SCALAR",
  scalar: { value: 1 },
  reservations: [{ type: "DYNAMIC", role: "a" }],
  disk: { persistence: { id: "v" } },
};

function agentWith(change: Partial<AgentRecord>) {
  const info = { resources: change.total ?? [volume] };
  const record = {
    id: "a",
    info,
    total: [volume],
    checkpointed: [volume],
    used: [],
    offered: [],
    ...change,
  } as unknown as AgentRecord;
  return { agents: new Map([["a", record]]) };
}

it("detects a volume that is duplicated or allocated to another role", () => {
  expect(() => checkReservations(agentWith({}))).not.toThrow();
  expect(() => checkReservations(agentWith({ total: [volume, volume] }))).toThrow("has volume v twice");
  expect(() => checkReservations(agentWith({ info: { hostname: "h", resources: [] } }))).toThrow("but the total is 1 MB after");
  const offered = [{ ...volume, allocation_info: { role: "b" } }];
  expect(() => checkReservations(agentWith({ offered }))).toThrow("disk of a, reserved for a, is allocated to b");
});

it("detects leftover volumes and operations", () => {
  const volumes = new KeptVolumes(() => true);
  volumes.arrange([make]);
  expect(() => volumes.checkReleased()).toThrow("its agent does not know it");
  volumes.arrange([remove]);
  expect(() => volumes.checkReleased()).not.toThrow();
  const kept = { resources: [], steps: [], removing: [] };
  const operations = new Map();
  expect(() => checkReleased("a", { kept, operations })).not.toThrow();
  expect(() => checkReleased("a", { kept: { ...kept, resources: [volume] }, operations })).toThrow("1 reservations and volumes");
});
