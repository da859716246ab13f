import { expect, onTestFinished, test, vi } from "vitest";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import type { Task } from "../cluster/task.ts";
import { logs } from "./logs.ts";

vi.mock("../cluster/cluster-tasks.ts");
// Every task has an empty log.
vi.mock("./task-logs.ts", () => ({
  openTask: (task: Task) => ({ task, readings: [] }),
  printTail: async () => false,
  closeTask: async () => {},
}));

function task(id: string, rank: number | undefined, state = "running"): Task {
  const common = { app: "fill", framework: "f", frameworkId: "F", executorId: id, agentId: "S0", host: "h", ports: [] };
  return { ...common, id, rank, state, hasEnded: state !== "running", sinceMs: 0 };
}

/** Runs `mesolite logs fill --rank RANK` and returns what it writes to stderr. */
async function notesOf(tasks: readonly Task[], rank: number): Promise<string> {
  vi.mocked(clusterTasks).mockResolvedValue({ tasks });
  const printed: string[] = [];
  const write = vi.spyOn(process.stderr, "write").mockImplementation((text) => printed.push(String(text)) > 0);
  onTestFinished(() => write.mockRestore());
  await logs("fill", { master: "http://127.0.0.1:1", marathon: "http://127.0.0.1:1", rank });
  return printed.join("");
}

test.each([
  [[2, 0, 1], 3, "Its tasks have ranks 0 to 2"],
  [[0], 1, "Its only rank with a task is 0"],
  [[0, 2], 1, "The task has not started yet, or the master no longer lists it"],
  [[undefined], 0, "Only jobs with parallelism or gang have ranks"],
])("with the ranks %j, the error for rank %i says: %s", async (ranks, rank, text) => {
  const tasks = ranks.map((one) => task(`t${one}`, one));
  await expect(notesOf(tasks, rank)).rejects.toThrow(`fill has no task with rank ${rank}. ${text}`);
});

const preempted = { ...task("old", 7, "killed"), message: "Preempted for /web" };

test("reports only once why a task without output terminated", async () => {
  expect(await notesOf([preempted], 7)).toMatch(
    /^mesolite: old of fill was killed .*: Preempted for \/web\nmesolite: fill has printed nothing\n$/,
  );
});

test("refers to the previous task if the running task has no output", async () => {
  expect(await notesOf([preempted, task("new", 7)], 7)).toMatch(/The previous task old of fill was killed .*: Preempted for/);
});
