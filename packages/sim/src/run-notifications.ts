import { Random } from "@mesolite/base";
import { listNotices, runToCompletion, unsettledApps } from "@mesolite/marathon";
import { noticeProblems, type ProblemSurvey } from "@mesolite/membership";
import { type Fault, faultKinds, runFaultPhase } from "./faults/fault-phase.ts";
import { NotifierNode } from "./nodes/notifier-node.ts";
import { World } from "./world.ts";

const checkIntervalMs = 5_000;
const faultPhaseMs = 8 * 60_000;
/** Exceeds Marathon's reconciliation interval. */
const settleMs = 15 * 60_000;

const working = { cmd: "serve", cpus: 0.1, mem: 16, maxLaunchDelaySeconds: 60 };
const defects = {
  "/shop/waiting": { cpus: 999 },
  "/shop/crashing": { cmd: "fail 1000 1" },
};

/**
 * Breaks apps and later repairs them, while daemons crash, channels fail and the sender of the notifications changes.
 * @returns the number of messages
 * @throws Violation
 */
export function runNotifications(seed: number): number {
  const draw = new Random(seed ^ 0x2071f1);
  const agents = Array.from({ length: 3 }, () => ({ cpus: 8, memMiB: 4096 }));
  const world = new World(seed, { agents, frameworks: 1, masters: draw.pick([1, 3]), marathons: draw.pick([1, 3]) });
  const { queue, clients } = world;
  const notifier = new NotifierNode(new Random(seed ^ 0x5e2de2), "shop");
  const receivers = [...notifier.receivers.values()];

  let isRepaired = false;

  function check(): void {
    // While an agent's updates are held up, Marathon cannot know that a task has crashed again.
    const state = world.leadingMarathon?.marathon?.state;
    for (const id of Object.keys(defects))
      if (!isRepaired && state?.isSubscribed && state.instances.tallyOf(id).running > 0)
        for (const receiver of receivers) receiver.seemsToRun(id, queue.nowMs);
    notifier.check(surveyOf(world), queue.nowMs);
    queue.after(checkIntervalMs, check);
  }

  function deploy(id: string, body: object): void {
    const request = { method: "PUT", path: `/v2/apps${id}`, query: { force: ["true"] }, body } as const;
    clients.operators.marathon.write("reapply", "*", request, (status = 503) => {
      if (status >= 500) queue.after(checkIntervalMs, () => deploy(id, body));
    });
  }

  function settle(...expected: ("problem" | "resolved")[]): void {
    for (let leftMs = settleMs; leftMs > 0; leftMs -= 60_000) {
      clients.operators.master.settle();
      world.run(60_000);
    }
    for (const receiver of receivers) for (const id of Object.keys(defects)) receiver.expect(id, expected);
  }

  world.start();
  for (const other of [clients.machines, clients.evacuations, clients.jobs, clients.batch, world.tenants]) other?.settle();
  for (const other of [...world.frameworks, world.keeper, world.tenants, clients.canaries]) other?.stop();
  check();
  world.run(60_000);
  for (const [id, defect] of Object.entries(defects)) deploy(id, { ...working, ...defect });
  world.run(draw.int(120_000));
  runFaultPhase(world, draw, faultPhaseMs, Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>);
  world.heal();
  settle("problem");
  isRepaired = true;
  for (const id of Object.keys(defects)) deploy(id, working);
  settle("problem", "resolved");
  return receivers.flatMap(({ received }) => received).length;
}

function surveyOf({ leadingMarathon }: World): ProblemSurvey {
  const state = leadingMarathon?.marathon?.state;
  if (!state) return { problems: [] };
  const { nowMs } = leadingMarathon.process;
  const problems = noticeProblems(runToCompletion(listNotices(state, nowMs)).notices);
  return { problems, unsettled: runToCompletion(unsettledApps(state)), marathonLeadsMs: nowMs - state.startedAtMs };
}
