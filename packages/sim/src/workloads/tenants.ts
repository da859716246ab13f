import type { Random } from "@mesolite/base";
import type { MasterFlags } from "@mesolite/master";
import { FairSharing } from "../invariants/fair-sharing.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SchedulerService } from "../platform/scheduler-streams.ts";
import type { MasterOperator } from "./master-operator.ts";
import { TenantFramework } from "./tenant-framework.ts";

const [backlogRole, claimantRole] = ["backlog", "claimant"];

/** Enables preemption for the backlog, and for some of the other roles. */
export function drawSharingFlags(random: Random): Partial<MasterFlags> {
  return {
    preemptibleRoles: [backlogRole, ...[claimantRole, "batch-0", "keeper"].filter(() => random.chance(0.6))],
    preemptionDelayMs: random.pick([0, 10_000]),
    requestHoldTimeoutMs: random.pick([20_000, 600_000]),
  };
}

/**
 * Two frameworks that compete for a full cluster. One has a backlog of small tasks. The other has a guarantee, and asks for large
 * tasks and gangs.
 */
export class Tenants {
  readonly frameworks: readonly [backlog: TenantFramework, claimant: TenantFramework];
  readonly checks = new FairSharing();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #operator: MasterOperator;
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, streams: SchedulerService, operator: MasterOperator) {
    this.#queue = queue;
    this.#random = random;
    this.#operator = operator;
    const parts = { queue, random, streams };
    this.frameworks = [
      new TenantFramework(backlogRole, random.chance(0.5), parts),
      new TenantFramework(claimantRole, true, parts),
    ];
  }

  start(): void {
    for (const framework of this.frameworks) framework.start();
    this.frameworks[0].want({ name: "small", count: 30, cpus: 1, gang: false, runMs: 60_000 });
    this.#actLater();
  }

  /** Called when the faults have stopped. The backlog's tasks now outlast the time in which a guarantee must be met. */
  settle(): void {
    this.#isSettling = true;
    const [backlog, claimant] = this.frameworks;
    backlog.want({ name: "long", count: 30, cpus: 1, gang: false, runMs: 150_000 });
    claimant.want(undefined);
    this.#operator.guarantee(claimantRole, 2);
    this.#queue.after(60_000, () => {
      claimant.want({ name: "guaranteed", count: 1, cpus: 2, gang: false, runMs: 60_000 });
      this.checks.expectGuarantee(claimantRole, backlogRole);
    });
  }

  /** Launches no more tasks, and removes the guarantee, so that Marathon's apps fit. */
  stop(): void {
    for (const framework of this.frameworks) framework.want(undefined);
    this.#operator.guarantee(claimantRole, 0);
  }

  #actLater(): void {
    const random = this.#random;
    this.#queue.after(10_000 + random.int(80_000), () => {
      if (this.#isSettling) return;
      if (random.chance(0.4)) this.#operator.guarantee(claimantRole, random.int(7));
      const demand = { name: `work-${random.int(4)}`, count: 1 + random.int(4), cpus: random.pick([0.5, 1, 2, 3]) };
      this.frameworks[1].want(random.chance(0.8) ? { ...demand, gang: random.chance(0.5), runMs: 20_000 } : undefined);
      this.#actLater();
    });
  }
}
