import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { type AdoptionStep, adoptionSteps, type Progress, startRefusal, undoRefusal, type UndoStep, undoSteps } from "./steps.ts";

interface Host {
  readonly name: string;
  readonly isMaster: boolean;
  progress?: Progress | undefined;
  /** The machine whose cluster this one is enrolled in. */
  founder?: Host | undefined;
  runsOld: boolean;
  runsNew?: boolean;
  isTakenOver?: boolean;
  copiedWrites?: number | undefined;
}

/** Runs random commands, of which half are killed, while clients write to the old cluster. Returns the number of adopted machines. */
function simulate(seed: number, init: readonly AdoptionStep[], undo: readonly UndoStep[]): number {
  const random = new Random(seed);
  const below = (limit: number): number => random.uint32() % limit;
  const hosts: Host[] = ["m1", "m2", "w1"].map((name) => ({ name, isMaster: name.startsWith("m"), runsOld: true }));
  let fence: Host | undefined;
  let writes = 0;
  const leaders = (): Host[] => hosts.filter((host) => host.isMaster && host.runsNew);
  const observe = (): void => {
    const isOldActive = !fence && hosts.some((host) => host.isMaster && host.runsOld);
    if (isOldActive) writes++;
    if (new Set(leaders().map(({ founder }) => founder)).size + Number(isOldActive) > 1) throw new Error("two control planes");
    if (leaders().some(({ founder }) => founder?.copiedWrites !== writes)) throw new Error("a write is lost");
    if (hosts.some((host) => host.runsNew && (host.runsOld || !host.isTakenOver || isOldActive)))
      throw new Error("tasks are lost");
  };
  const run = (host: Host, command: Progress["command"], steps: readonly (AdoptionStep | UndoStep)[]): void => {
    const effects: Record<AdoptionStep | UndoStep, () => unknown> = {
      record: () => (host.progress = { command, phase: "adopting" }),
      enroll: () => (host.founder = command === "init" ? host : leaders()[0]?.founder),
      fence: () => (fence ??= host),
      stopDaemons: () => (host.runsOld = false),
      copyStores: () => (host.copiedWrites = writes),
      takeOver: () => (host.isTakenOver = true),
      finish: () => (host.progress = { command, phase: "finished" }),
      recordUndo: () => (host.progress = { command, phase: "undoing" }),
      leave: () => Object.assign(host, { founder: undefined, runsNew: false, copiedWrites: undefined }),
      unfence: () => (fence = fence === host ? undefined : fence),
      restartDaemons: () => Object.assign(host, { runsOld: true, isTakenOver: false }),
      forget: () => (host.progress = undefined),
    };
    for (const step of steps.slice(0, below(2 * steps.length))) {
      effects[step]();
      observe();
      if (step === "fence" && fence !== host) return;
    }
  };
  for (let turn = 0; turn < 100; turn++) {
    const host = hosts[below(hosts.length)]!;
    const { progress } = host;
    const command = progress?.command ?? (host.isMaster && below(2) === 0 ? "init" : "join");
    const others = hosts.filter((other) => other !== host && other.founder === host).map(({ name }) => name);
    if (progress && below(5) === 0) {
      if (undoRefusal(progress, !host.isMaster, others) === undefined) run(host, command, undo);
    } else if ((progress?.phase ?? "adopting") === "adopting") {
      if (command === "init") run(host, command, init);
      else if (leaders()[0]?.founder?.progress?.phase === "finished") run(host, command, adoptionSteps.join);
    }
    if (host.founder && startRefusal(host.progress) === undefined) host.runsNew = true;
    observe();
  }
  return hosts.filter(({ runsNew }) => runsNew).length;
}

const simulateAll = (init: readonly AdoptionStep[], undo: readonly UndoStep[] = undoSteps): number[] =>
  Array.from({ length: 200 }, (_, seed) => simulate(seed, init, undo));

test("no order of interrupted commands yields two control planes, or loses a write or a task", () => {
  expect(simulateAll(adoptionSteps.init)).toContain(3);
});

test("the simulation detects steps in the wrong order", () => {
  const swapped = <T>(steps: readonly T[], a: T, b: T): T[] => steps.map((step) => (step === a ? b : step === b ? a : step));
  expect(() => simulateAll(swapped(adoptionSteps.init, "fence", "copyStores"))).toThrow("a write is lost");
  expect(() => simulateAll(swapped(adoptionSteps.init, "takeOver", "finish"))).toThrow("tasks are lost");
  expect(() => simulateAll(adoptionSteps.init, swapped(undoSteps, "leave", "unfence"))).toThrow("two control planes");
});
