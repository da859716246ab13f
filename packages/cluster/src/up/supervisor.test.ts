import { StartError } from "@mesolite/service";
import { afterEach, expect, test } from "vitest";
import { Supervisor, type SupervisionTiming } from "./supervisor.ts";

/** A part that does what `data` says at each start; the screen's lines are told as they come. */
const program = `data:text/javascript,${encodeURIComponent(`
  import { parentPort, workerData } from "node:worker_threads";
  parentPort.on("message", ({ kind, lastExit }) => {
    if (kind === "stop" && workerData.stops) {
      parentPort.postMessage({ kind: "stopped", runningTasks: 3 });
      process.exit();
    }
    if (kind !== "start") return;
    if (workerData.refuses) {
      parentPort.postMessage({ kind: "ended", why: "the port is taken", exitStatus: 7, code: "addressInUse" });
      process.exit();
    }
    parentPort.postMessage({ kind: "ready", ready: String(lastExit) });
    if (workerData.throws) throw new Error("planted");
  });`)}`;

const fast: SupervisionTiming = { firstPauseMs: 1, longestPauseMs: 4, goodLifeMs: Infinity, stopLimitMs: 1 };

const parts: Supervisor<string>[] = [];
afterEach(async () => {
  for (const part of parts.splice(0)) await part.stop();
});

/** @returns the part, and what resolves with its first so many starts and lines */
function start(data: object, timing: SupervisionTiming, count = 0) {
  const starts: string[] = [];
  const lines: string[] = [];
  let resolve: () => void = () => {};
  const enough = new Promise<void>((settle) => (resolve = settle));
  const look = (): void => void (lines.length >= count && starts.length >= count && resolve());
  const part = new Supervisor<string>({
    name: "mesos-master",
    program,
    data,
    timing,
    onReady: (ready) => {
      starts.push(ready);
      look();
    },
    tell: (line) => {
      lines.push(line);
      look();
    },
  });
  parts.push(part);
  return { part, starts, lines, enough };
}

test("a part that ends by an exception is started again and again, later each time, and told why it ended", async () => {
  const { starts, lines, enough } = start({ throws: true }, fast, 5);
  await enough;
  expect(starts.slice(0, 3)).toEqual(["undefined", "mesos-master crashed: planted", "mesos-master crashed: planted"]);
  const pauses = ["0.001", "0.002", "0.004", "0.004", "0.004"];
  expect(lines.slice(0, 5)).toEqual(
    pauses.map((pause) => `mesos-master crashed: planted. Restarting in ${pause} s; tasks keep running`),
  );
});

test("after a good life the pause is short again", async () => {
  const { lines, enough } = start({ throws: true }, { ...fast, goodLifeMs: 0 }, 3);
  await enough;
  expect(lines.slice(0, 3)).toEqual(Array(3).fill(expect.stringContaining("in 0.001 s")));
});

test("one that can't start at first is not tried again", async () => {
  const { part, lines } = start({ refuses: true }, fast);
  const refused = await part.started.catch((error: unknown) => error);
  expect(refused).toEqual(new StartError("the port is taken", 7, "addressInUse"));
  expect(refused).toMatchObject({ exitStatus: 7, code: "addressInUse" });
  expect(lines).toEqual([]);
});

test("a stop tells how many tasks go on, and does not wait for a part that does not stop", async () => {
  const willing = start({ stops: true }, { ...fast, stopLimitMs: 60_000 });
  await willing.part.started;
  expect(await willing.part.stop()).toBe(3);
  const unwilling = start({}, fast);
  await unwilling.part.started;
  expect(await unwilling.part.stop()).toBeUndefined();
  expect([...willing.lines, ...unwilling.lines]).toEqual([]);
});
