import { expect, onTestFinished, test, vi } from "vitest";
import { type ClusterState, settingsChanges, startRollout } from "@mesolite/membership";
import { silentLog } from "@mesolite/runtime";
import { orThrow } from "../cluster-error.ts";
import type { StateStore } from "../member-context.ts";
import type { MachineLink } from "../masters/machine-link.ts";
import { RolloutDriver } from "./rollout-driver.ts";

type Response = Awaited<ReturnType<MachineLink["settingsOf"]>>;

const pending = { stored: { values: {}, revision: 0 } };
const finished = (revision: number): Response => ({ ...pending, finishedTurn: { revision } });

/** The keys of the responses are times in seconds. */
test.each<[string, Record<number, Response>, object]>([
  ["waits for a busy machine", { 0: "missing", 10: "missing" }, { state: "applying" }],
  ["skips a dead machine", { 0: "missing", 20: "missing" }, { state: "applied", skipped: [{ reason: "missing" }] }],
  ["waits for a reboot", { 0: pending, 60: "missing", 70: finished(2) }, { state: "applied", skipped: [] }],
  ["ignores the result of an earlier turn", { 0: finished(1) }, { state: "applying" }],
  ["rolls back if a machine never finishes", { 0: pending, 500: pending, 501: pending, 1000: pending }, { state: "rolledBack" }],
])("a master %s", async (_title, responses, expected) => {
  const clock = vi.spyOn(performance, "now");
  onTestFinished(() => clock.mockRestore());
  const before = { revision: 1, machines: [{ id: "a", name: "a", role: "agent", state: "member" }] } as unknown as ClusterState;
  const store: StateStore & { current: ClusterState } = {
    current: orThrow(startRollout(before, { by: "admin", atMs: 0, summary: "", edits: [{ key: "dns.ttl" }], leaders: [] })),
    read: async () => store.current,
    change: async (change) => (store.current = orThrow(change(store.current))),
  };
  const machines = { settingsOf: async () => responses[performance.now() / 1_000] ?? "missing" };
  const driver = new RolloutDriver({ store, machines, log: silentLog });
  for (const seconds of Object.keys(responses)) {
    clock.mockReturnValue(Number(seconds) * 1_000);
    await driver.step();
  }
  expect(settingsChanges(store.current)[0]).toMatchObject(expected);
});
