import { type Store, StoreError } from "@mesolite/coordination";
import { silentLog } from "@mesolite/runtime";
import { expect, test, vi } from "vitest";
import type { Coordinator } from "./coordinator.ts";
import { Leadership, type Term } from "./leadership.ts";

interface Rig {
  readonly coordinator: Coordinator;
  /** Reports an election result to the current candidacy. */
  setLeading(leading: boolean): void;
  readonly resigned: () => number;
}

/** As with ZooKeeper, a process can have only one store open at a time. */
function rig(loads: readonly (() => Promise<ReadonlyMap<string, Uint8Array>>)[]): Rig {
  let isOpen = false;
  let resigned = 0;
  let setLeading: (leading: boolean) => void = () => {};
  let term = 0;
  const openStore = async (): Promise<Store> => {
    if (isOpen) throw new StoreError("io", "the store is open in this process already");
    isOpen = true;
    const load = loads[term++] ?? (async () => new Map());
    return { load, commit: async () => {}, close: async () => void (isOpen = false) };
  };
  const coordinator: Coordinator = {
    election: {
      contend: async (_data, onChange) => {
        setLeading = onChange;
        onChange(true);
      },
      mayAct: () => true,
      resign: async () => void resigned++,
    },
    membership: { watchLeader: async () => ({ stop: () => {} }) },
    openStore,
    close: async () => {},
  };
  return { coordinator, setLeading: (leading) => setLeading(leading), resigned: () => resigned };
}

/** Creates a Leadership whose terms only load their store. `broken` collects their `onBroken` callbacks, oldest first. */
function leadershipOf(coordinator: Coordinator, lines: string[] = [], onFatal = vi.fn()) {
  const broken: ((error: Error) => void)[] = [];
  const keep = (level: string) => (message: string) => void lines.push(`${level} ${message}`);
  const leadership = new Leadership<Term>({
    coordinator,
    newCandidacy: () => ({
      data: new Uint8Array(),
      begin: async ({ store, onBroken }) => {
        broken.push(onBroken);
        await store.load();
        return { end: () => store.close() };
      },
    }),
    onLeader: () => {},
    log: { ...silentLog, warn: keep("WARN"), error: keep("ERROR") },
    onFatal,
  });
  return { leadership, broken, lines, onFatal };
}

const sessionEnd = "the store takes no more writes: the ZooKeeper session has ended";

test("releases the store when deposed during recovery, and leads again later", async () => {
  const { coordinator } = rig([() => Promise.reject(new StoreError("fenced", "another leads"))]);
  const { leadership, onFatal, lines } = leadershipOf(coordinator);
  await leadership.start();
  await vi.waitFor(() => expect(leadership.term).toBeDefined());
  expect(onFatal).not.toHaveBeenCalled();
  expect(lines).toEqual([expect.stringMatching(/^WARN .*another leads/)]);
  await leadership.stop();
});

test("logs a demotion as one WARN line with the reason and what happens next", async () => {
  const { coordinator } = rig([]);
  const { leadership, broken, lines, onFatal } = leadershipOf(coordinator);
  await leadership.start();
  broken[0]?.(new StoreError("fenced", sessionEnd));
  await vi.waitFor(() => expect(broken).toHaveLength(2));
  expect(lines).toEqual([
    `WARN This process is no longer the leader (${sessionEnd}). The process discards its in-memory state and rejoins the election; no action is needed`,
  ]);
  expect(onFatal).not.toHaveBeenCalled();
  await leadership.stop();
});

test("handles a demotion once when both the election and the store report it", async () => {
  const { coordinator, setLeading, resigned } = rig([]);
  const { leadership, broken, lines } = leadershipOf(coordinator);
  await leadership.start();
  setLeading(false);
  broken[0]?.(new StoreError("fenced", sessionEnd));
  await vi.waitFor(() => expect(broken).toHaveLength(2));
  await new Promise((resolve) => setImmediate(resolve));
  expect([lines.length, resigned(), broken.length]).toEqual([1, 1, 2]);
  await leadership.stop();
});

test("treats an error other than a demotion as fatal", async () => {
  const { coordinator } = rig([]);
  const { leadership, broken, onFatal } = leadershipOf(coordinator);
  await leadership.start();
  broken[0]?.(new StoreError("corrupt", "the log's checksum is wrong"));
  await vi.waitFor(() => expect(onFatal).toHaveBeenCalledWith("the log's checksum is wrong"));
  await leadership.stop();
});

test.each(["openStore", "load", "commit"])(
  "a store that is unavailable in %s ends the term but not the process",
  async (step) => {
    const unavailable = new StoreError("unavailable", "the connection was lost");
    const { coordinator } = rig(step === "load" ? [() => Promise.reject(unavailable)] : []);
    const contend = vi.spyOn(coordinator.election, "contend");
    if (step === "openStore") vi.spyOn(coordinator, "openStore").mockRejectedValueOnce(unavailable);
    const { leadership, broken, onFatal } = leadershipOf(coordinator);
    await leadership.start();
    if (step === "commit") broken[0]?.(unavailable);
    await vi.waitFor(() => expect([contend.mock.calls.length, leadership.term]).toEqual([2, expect.anything()]));
    expect(onFatal).not.toHaveBeenCalled();
    await leadership.stop();
  },
);

test("a term that fails to stop releases its store, and cannot act when the process leads again", async () => {
  const { coordinator, setLeading } = rig([]);
  const mayActs: (() => boolean)[] = [];
  const onFatal = vi.fn();
  const leadership = new Leadership<Term>({
    coordinator,
    newCandidacy: () => ({
      data: new Uint8Array(),
      begin: async ({ mayAct }) => {
        mayActs.push(mayAct);
        return { end: () => Promise.reject(new Error("the connection was lost")) };
      },
    }),
    onLeader: () => {},
    log: silentLog,
    onFatal,
  });
  await leadership.start();
  setLeading(false);
  await vi.waitFor(() => expect(mayActs.map((mayAct) => mayAct())).toEqual([false, true]));
  await leadership.stop();
  expect(onFatal).not.toHaveBeenCalled();
});

test("a failed resignation is retried before the process contends again", async () => {
  const { coordinator, resigned } = rig([]);
  vi.spyOn(coordinator.election, "resign").mockRejectedValueOnce(new Error("the connection was lost"));
  const { leadership, broken, onFatal } = leadershipOf(coordinator);
  await leadership.start();
  leadership.abdicate();
  await vi.waitFor(() => expect(broken).toHaveLength(2));
  expect([resigned(), onFatal.mock.calls]).toEqual([1, []]);
  await leadership.stop();
});

test("two requests to abdicate end one term and start one candidacy", async () => {
  const { coordinator, resigned } = rig([]);
  const contend = vi.spyOn(coordinator.election, "contend");
  const { leadership, broken } = leadershipOf(coordinator);
  await leadership.start();
  leadership.abdicate();
  leadership.abdicate();
  await vi.waitFor(() => expect(broken).toHaveLength(2));
  expect([resigned(), contend.mock.calls.length]).toEqual([1, 2]);
  await leadership.stop();
});
