import type { Random } from "@mesolite/base";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

/** A small app without obstacles, because most of the apps that other operators create cannot move. */
const movableApp = { id: "/movable", cmd: "run", cpus: 0.1, mem: 32, instances: 2, maxLaunchDelaySeconds: 60 } as const;

/**
 * An operator that requests and cancels moves. It picks instances and agents at random instead of following a plan, so that many
 * moves cannot succeed.
 */
export class MoveOperator {
  /** The IDs of the instances whose moves were seen to succeed. */
  readonly moved = new Set<string>();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  /** Creates the app, because it keeps track of acknowledged writes. */
  readonly #operator: MarathonOperator;
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined, operator: MarathonOperator) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#operator = operator;
    this.#actLater();
  }

  settle(): void {
    this.#isSettling = true;
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(15_000), () => {
      if (this.#isSettling) return;
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const leader = this.#leader();
    const state = leader?.marathon?.state;
    if (!leader || !state) return;
    const random = this.#random;
    for (const { instanceId, status } of state.moves.all.values()) if (status === "moved") this.moved.add(instanceId);
    if (random.chance(0.1)) return leader.request({ method: "DELETE", path: "/v2/rebalance" });
    const { id: appId } = movableApp;
    if (!state.root.apps.has(appId))
      return this.#operator.write("update", appId, { method: "PUT", path: `/v2/apps${appId}`, body: movableApp });
    const candidates = random.chance(0.7) ? state.instances.ofApp(appId) : [...state.instances.all()];
    const running = candidates.filter(({ condition }) => condition === "Running");
    const moves = random
      .shuffle(running)
      .slice(0, 1 + random.int(3))
      .flatMap(({ id, agent }) => {
        const others = [...state.agents.byId.keys()].filter((agentId) => agentId !== agent?.agentId);
        return others.length > 0 ? { instanceId: id, to: { agentId: random.pick(others) } } : [];
      });
    leader.request({ method: "POST", path: "/v2/rebalance", body: { moves, timeoutSeconds: 5 + random.int(55) } });
  }
}
