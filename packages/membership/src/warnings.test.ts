import { expect, test } from "vitest";
import type { ClusterStatus, MachineReport } from "@mesolite/api";
import { defaultPorts } from "./cluster-state.ts";
import { clusterWarnings } from "./warnings.ts";

const dayMs = 86_400_000;
type Row = ClusterStatus["machines"][number];

function machine(name: string, more: Partial<MachineReport> = {}): Row {
  const release = { version: "0.1.0", gitSha: "aaaaaaaa", protocol: 1 };
  const report = {
    ...release,
    machineId: name,
    isReady: true,
    certificateExpiresAtMs: 60 * dayMs,
    nowMs: 0,
    components: [],
    warnings: [],
    ...more,
  };
  return { id: name, name, role: "master", ip: "10.0.0.1", ports: defaultPorts, state: "member", joinedAtMs: 0, report };
}

function codes(machines: readonly Row[], more: Partial<ClusterStatus> = {}, skewMs = 0): string[] {
  const quorum = { isManaged: true, hasQuorum: true };
  const status = {
    clusterId: "c",
    name: "c",
    machines,
    masterLeader: "a",
    marathonLeader: "a",
    quorum,
    caExpiresAtMs: 999 * dayMs,
    ...more,
  };
  return clusterWarnings(status, new Map([["a", skewMs]]), 0).map(({ code }) => code);
}

test("each problem has its warning, and a healthy cluster has none", () => {
  const [a, b, c] = [machine("a"), machine("b"), machine("c")];
  expect(codes([a, b, c], {}, 4_000)).toEqual([]);
  expect(codes([a, b])).toEqual(["twoMasters"]);
  expect(codes([a, b], { quorum: { isManaged: false, hasQuorum: true } })).toEqual([]);
  expect(codes([a, { ...b, state: "joining" }])).toEqual(["machineJoining"]);
  expect(codes([a, b, { ...c, report: undefined }])).toEqual(["machineMissing"]);
  expect(codes([a, b, machine("c", { gitSha: "bbbbbbbb" })])).toEqual(["mixedVersions"]);
  expect(codes([a], {}, -6_000)).toEqual(["clockSkew"]);
  expect(codes([machine("a", { components: [{ name: "dns", isRunning: false, restarts: 3 }] })])).toEqual(["daemonFailing"]);
  expect(codes([machine("a", { certificateExpiresAtMs: dayMs })], { caExpiresAtMs: dayMs })).toEqual([
    "caExpiry",
    "certificateExpiry",
  ]);
  expect(codes([a], { masterLeader: undefined })).toEqual(["noLeader"]);
  expect(codes([a], { quorum: { isManaged: true, hasQuorum: false } })).toEqual(["noQuorum"]);
});
