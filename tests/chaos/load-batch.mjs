// A batch framework. It runs short tasks, each of which writes a marker file when its work is done.
import { ZkMembership } from "../../packages/coordination/dist/index.js";
import { masterLocator } from "../../packages/net/dist/index.js";
import { Scheduler, task } from "../../packages/sdk/dist/index.js";
import { openSessions } from "./load-access.mjs";

const final = /^TASK_(FINISHED|FAILED|KILLED|ERROR|LOST|DROPPED|GONE|UNKNOWN)$/;
const maxPending = 8;
const reconcileEveryMs = 4_000;
/** Only tasks that were launched longer ago than this are reconciled. */
const reconcileAfterMs = 10_000;

export async function runBatch({ settings, emit, isCalm, newId }) {
  const { access, worked, run } = settings;
  const sessions = openSessions(settings, "/mesos");
  const locator = masterLocator("zk://masters", { readFile: () => "", watchOf: () => new ZkMembership({ sessions }) });
  const pending = new Map();
  let nextLaunchMs = 0;

  const launch = (offer) => {
    const nowMs = Date.now();
    if (isCalm() || pending.size >= maxPending || nowMs < nextLaunchMs) {
      void scheduler.decline(offer, { refuseMs: 500 });
      return;
    }
    nextLaunchMs = nowMs + 300;
    const id = `batch-${newId()}`;
    const wanted = task({
      id,
      name: "batch",
      command: `sleep 0.5; : > ${worked}/${id}`,
      cpus: 0.01,
      memMiB: 8,
      env: { CHAOS_RUN: run, CHAOS_BATCH: id },
    });
    // Record the launch before sending it, because the task may run even if the response is lost.
    pending.set(id, { sinceMs: nowMs, agentId: offer.agent_id });
    emit({ kind: "launched", taskId: id, atMs: nowMs });
    void scheduler.launch(offer, [wanted], { refuseMs: 300 });
  };

  const scheduler = new Scheduler({
    master: locator.value,
    credential: access?.credential,
    framework: { name: "batch", user: "root", failoverTimeoutMs: 3_600_000, checkpoint: true },
    onOffers: (offers) => offers.forEach(launch),
    onUpdate: ({ task_id, state }) => {
      emit({ kind: "update", taskId: task_id.value, state, atMs: Date.now() });
      if (final.test(state)) pending.delete(task_id.value);
    },
    onError: (message) => emit({ kind: "refused", message }),
    minBackoffMs: 100,
    maxBackoffMs: 1_000,
  });
  const timer = setInterval(() => {
    const old = [...pending].filter(([, { sinceMs }]) => Date.now() - sinceMs > reconcileAfterMs);
    if (old.length > 0) void scheduler.reconcile(old.map(([id, { agentId }]) => ({ taskId: { value: id }, agentId })));
  }, reconcileEveryMs);
  await scheduler.start();
  return {
    pending: () => pending.size,
    end: async () => {
      clearInterval(timer);
      await scheduler.teardown();
      await sessions.close();
    },
  };
}
