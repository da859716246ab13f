import { type Exit, Random } from "@mesolite/base";
import { encodeUtf8, type TaskStatus } from "@mesolite/wire";
import { expect, test } from "vitest";
import { EventQueue } from "../platform/event-queue.ts";
import type { ExecutorBehavior } from "./executor-behavior.ts";
import { ExecutorProcess, recoveryTimeoutMs, type Unacknowledged } from "./executor-process.ts";

const good: ExecutorBehavior = {
  registersAfterMs: 10,
  diesAfterMs: undefined,
  crashesOnTerminalUpdate: undefined,
  idleMs: undefined,
  leavesEveryMs: undefined,
  claimsOthers: false,
  ignoresKills: false,
  hangsInShutdown: false,
};

/** Starts a subscribed executor and records everything that it sends and does. */
function start(behavior: Partial<ExecutorBehavior> = {}) {
  const queue = new EventQueue(0);
  const sent: string[] = [];
  const statuses: TaskStatus[] = [];
  const subscriptions: Unacknowledged[] = [];
  const exits: Exit[] = [];
  const process: ExecutorProcess = new ExecutorProcess(
    {
      queue,
      random: new Random(1),
      behavior: { ...good, ...behavior },
      exit: (exit) => {
        exits.push(exit);
        process.ended();
      },
      neighbours: () => ["other"],
      acknowledged: () => {},
    },
    () => ({
      subscribe: (unacknowledged) => void subscriptions.push(unacknowledged),
      update: (status) => {
        statuses.push(status);
        sent.push(`${status.task_id.value} ${status.state}`);
      },
      sendMessage: () => {},
      leave: () => {},
      end: () => {},
    }),
  );
  const run = (ms: number): void => {
    const untilMs = queue.nowMs + ms;
    while (queue.runNext(untilMs));
  };
  const launch = (id: string, script: string): void =>
    process.receive({
      type: "LAUNCH",
      launch: { task: { name: id, task_id: { value: id }, agent_id: { value: "s" }, data: encodeUtf8(script) } },
    });
  run(10);
  process.receive({ type: "SUBSCRIBED" });
  return { process, sent, statuses, subscriptions, exits, run, launch };
}

test("retries status updates until they are acknowledged", () => {
  const { process, sent, statuses, run, launch } = start();
  launch("a", "finish 1000");
  run(15_000);
  expect(sent).toEqual(["a TASK_RUNNING", "a TASK_FINISHED", "a TASK_RUNNING", "a TASK_FINISHED"]);
  for (const { task_id, uuid = new Uint8Array() } of statuses.slice(0, 2))
    process.receive({ type: "ACKNOWLEDGED", acknowledged: { task_id, uuid } });
  run(30_000);
  expect(sent).toHaveLength(4);
});

test("resubscribes with unacknowledged tasks and updates, or exits after the recovery timeout", () => {
  const { process, subscriptions, exits, run, launch } = start();
  launch("a", "run");
  process.disconnected();
  run(2_000);
  expect(subscriptions.at(-1)).toMatchObject({ tasks: [{ name: "a" }], updates: [{ state: "TASK_RUNNING" }] });
  run(recoveryTimeoutMs);
  expect(exits).toEqual([{ kind: "exited", code: 1 }]);
});

test("misbehaves as configured", () => {
  const liar = start({ claimsOthers: true });
  liar.run(11_000);
  expect(new Set(liar.sent)).toEqual(new Set(["other TASK_FAILED"]));
  const fragile = start({ crashesOnTerminalUpdate: "before" });
  fragile.launch("a", "finish 5");
  fragile.run(10);
  expect(fragile.sent).toEqual(["a TASK_RUNNING"]);
  expect(fragile.exits).toHaveLength(1);
  const deaf = start({ hangsInShutdown: true, ignoresKills: true });
  deaf.launch("a", "run");
  deaf.process.receive({ type: "KILL", kill: { task_id: { value: "a" } } });
  deaf.process.receive({ type: "SHUTDOWN" });
  deaf.run(10_000);
  expect(deaf.process.running).toEqual(["a"]);
  expect(deaf.exits).toEqual([]);
});
