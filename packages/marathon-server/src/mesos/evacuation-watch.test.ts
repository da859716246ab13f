import { expect, onTestFinished, test, vi } from "vitest";
import { EvacuationWatch } from "./evacuation-watch.ts";

function startWatch(records: Record<string, object>, getAgent: (agentId: string) => Promise<object | undefined>) {
  vi.useFakeTimers();
  const evacuations = new Map(Object.entries(records));
  const warn = vi.fn();
  const watch = new EvacuationWatch({
    evacuations: () => evacuations,
    getAgent,
    endEvacuation: (id) => evacuations.delete(id),
    warn,
  });
  watch.start();
  onTestFinished(() => {
    watch.stop();
    vi.useRealTimers();
  });
  return { evacuations, warn };
}

const linked = { whileDeactivated: true };

test("an evacuation with whileDeactivated ends when its agent is reactivated or drained", async () => {
  const agents = {
    reactivated: { deactivated: false },
    drained: { deactivated: true, drain_info: { state: "DRAINING" } },
    deactivated: { deactivated: true },
    independent: { deactivated: false },
  };
  const records = { reactivated: linked, drained: linked, deactivated: linked, unreachable: linked, independent: {} };
  const { evacuations } = startWatch(records, async (id) => agents[id]);
  await vi.advanceTimersByTimeAsync(5_000);
  expect([...evacuations.keys()]).toEqual(["deactivated", "unreachable", "independent"]);
});

test("a response does not end an evacuation that is newer than the request", async () => {
  const { evacuations } = startWatch({ a: linked }, async () => {
    evacuations.set("a", { ...linked });
    return { deactivated: false };
  });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(evacuations.size).toBe(1);
});

test("an outage of the master is logged once, and polling continues", async () => {
  let failures = 3;
  const { evacuations, warn } = startWatch({ a: linked }, async () => {
    if (failures-- > 0) throw new Error("no response");
    return { deactivated: false };
  });
  await vi.advanceTimersByTimeAsync(5_000);
  expect([evacuations.size, warn.mock.calls.length]).toEqual([0, 1]);
});
