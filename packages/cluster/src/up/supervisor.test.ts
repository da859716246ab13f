import { heapLimitMiB, StartError } from "@mesolite/service";
import { afterEach, expect, test } from "vitest";
import { Supervisor, type SupervisionTiming } from "./supervisor.ts";

/** A component that behaves as `data` specifies at each start. */
const program = `data:text/javascript,${encodeURIComponent(`
  import { parentPort, resourceLimits, workerData } from "node:worker_threads";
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
    parentPort.postMessage({ kind: "ready", ready: String(workerData.reportsHeap ? resourceLimits.maxOldGenerationSizeMb : lastExit) });
    if (workerData.throws) throw new Error("planted");
  });`)}`;

const fast: SupervisionTiming = { initialBackoffMs: 1, maxBackoffMs: 4, backoffResetMs: Infinity, stopTimeoutMs: 1 };

const parts: Supervisor<string>[] = [];
afterEach(async () => {
  for (const component of parts.splice(0)) await component.stop();
});

/** @returns the component, and a promise that resolves after `count` starts and messages */
function start(data: object, timing: SupervisionTiming, count = 0) {
  const starts: string[] = [];
  const lines: string[] = [];
  let resolve: () => void = () => {};
  const enough = new Promise<void>((settle) => (resolve = settle));
  const check = (): void => void (lines.length >= count && starts.length >= count && resolve());
  const component = new Supervisor<string>({
    name: "mesos-master",
    program,
    data,
    timing,
    onReady: (ready) => {
      starts.push(ready);
      check();
    },
    notify: (line) => {
      lines.push(line);
      check();
    },
  });
  parts.push(component);
  return { component, starts, lines, enough };
}

test("restarts a crashing component with increasing backoff, and passes it the reason for the last exit", async () => {
  const { starts, lines, enough } = start({ throws: true }, fast, 5);
  await enough;
  expect(starts.slice(0, 3)).toEqual(["undefined", "mesos-master crashed: planted", "mesos-master crashed: planted"]);
  const delays = ["0.001", "0.002", "0.004", "0.004", "0.004"];
  expect(lines.slice(0, 5)).toEqual(
    delays.map((delay) => `mesos-master crashed: planted. Restarting in ${delay} s; tasks keep running`),
  );
});

test("resets the backoff after a sufficiently long run", async () => {
  const { lines, enough } = start({ throws: true }, { ...fast, backoffResetMs: 0 }, 3);
  await enough;
  expect(lines.slice(0, 3)).toEqual(Array(3).fill(expect.stringContaining("in 0.001 s")));
});

test("does not retry a component whose first start fails", async () => {
  const { component, lines } = start({ refuses: true }, fast);
  const refused = await component.started.catch((error: unknown) => error);
  expect(refused).toEqual(new StartError("the port is taken", 7, "addressInUse"));
  expect(refused).toMatchObject({ exitStatus: 7, code: "addressInUse" });
  expect(lines).toEqual([]);
});

test("stop returns the number of running tasks, and times out on a component that does not stop", async () => {
  const willing = start({ stops: true }, { ...fast, stopTimeoutMs: 60_000 });
  await willing.component.started;
  expect(await willing.component.stop()).toBe(3);
  const unwilling = start({}, fast);
  await unwilling.component.started;
  expect(await unwilling.component.stop()).toBeUndefined();
  expect([...willing.lines, ...unwilling.lines]).toEqual([]);
});

test("sizes the heap of a component from the machine's memory", async ({ skip }) => {
  if (heapLimitMiB() === undefined) skip("needs 4 GiB of memory");
  expect(await start({ reportsHeap: true }, fast).component.started).toBe(String(heapLimitMiB()));
});
