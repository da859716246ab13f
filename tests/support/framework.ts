import { type FrameworkOptions, placeTasks, Scheduler, task, type TaskOptions, type UnplacedTask } from "@mesolite/sdk";
import type { AgentID, ExecutorInfo, Offer, Offer_Operation, TaskStatus } from "@mesolite/wire";
import { eventually } from "./eventually.ts";

/** A test framework that launches individual tasks and records every status update. */
export class TestFramework {
  readonly updates: TaskStatus[] = [];
  /** The messages from executors, as text. */
  readonly messages: string[] = [];
  readonly #scheduler: Scheduler;
  #offers: Offer[] = [];

  private constructor(master: string, name: string, more: Partial<FrameworkOptions>) {
    this.#scheduler = new Scheduler({
      master,
      framework: { name, user: "root", failoverTimeoutMs: 600_000, checkpoint: true, ...more },
      onOffers: (offers) => void this.#offers.push(...offers),
      onRescind: (offerId) => {
        this.#offers = this.#offers.filter((offer) => offer.id.value !== offerId.value);
      },
      onUpdate: (status) => void this.updates.push(status),
      onMessage: ({ data }) => void this.messages.push(new TextDecoder().decode(data)),
      minBackoffMs: 50,
      maxBackoffMs: 500,
    });
  }

  static async start(master: string, name: string, more: Partial<FrameworkOptions> = {}): Promise<TestFramework> {
    const framework = new TestFramework(master, name, more);
    await framework.#scheduler.start();
    return framework;
  }

  get id(): string {
    return this.#scheduler.frameworkId ?? "";
  }

  get scheduler(): Scheduler {
    return this.#scheduler;
  }

  /**
   * Launches a task on the offers of one agent.
   * @param more task fields that `options` does not cover
   * @returns the task ID
   */
  async launch(options: TaskOptions, more: Partial<UnplacedTask> = {}): Promise<string> {
    const wanted = { ...task(options), ...more };
    await this.#accept([wanted], (agent_id) => ({ type: "LAUNCH", launch: { task_infos: [{ ...wanted, agent_id }] } }));
    return wanted.task_id.value;
  }

  async launchGroup(executor: ExecutorInfo, tasks: readonly UnplacedTask[]): Promise<void> {
    const withExecutor = tasks.map((one) => ({ ...one, executor }));
    await this.#accept(withExecutor, (agent_id) => ({
      type: "LAUNCH_GROUP",
      launch_group: { executor, task_group: { tasks: tasks.map((one) => ({ ...one, agent_id })) } },
    }));
  }

  async #accept(tasks: readonly UnplacedTask[], operationOn: (agentId: AgentID) => Offer_Operation): Promise<void> {
    const offers = await eventually("an agent offers enough", () => this.#offersFor(tasks), 20_000);
    this.#offers = this.#offers.filter((offer) => !offers.includes(offer));
    const [{ agent_id }] = offers;
    const outcome = await this.#scheduler.accept(offers, [operationOn(agent_id)], { refuseMs: 0 });
    if (outcome.kind !== "accepted") throw new Error(`ACCEPT: ${outcome.message}`);
  }

  /**
   * Returns all offers of one agent, if the tasks fit into them combined. An agent's free resources can arrive in several offers,
   * such as the remainder of the last launch and the resources of a finished task.
   */
  #offersFor(tasks: readonly UnplacedTask[]): readonly [Offer, ...Offer[]] | undefined {
    for (const { agent_id } of this.#offers) {
      const [first, ...more] = this.#offers.filter((offer) => offer.agent_id.value === agent_id.value);
      if (first && placeTasks([first, ...more], tasks).ok) return [first, ...more];
    }
    return undefined;
  }

  kill(taskId: string, graceMs?: number): Promise<unknown> {
    return this.#scheduler.kill({ value: taskId }, graceMs === undefined ? {} : { graceMs });
  }

  /** Returns the reported states of a task in order, without consecutive duplicates. */
  states(taskId: string): string[] {
    const states = this.updates.filter((status) => status.task_id.value === taskId).map((status) => status.state);
    return states.filter((state, i) => state !== states[i - 1]);
  }

  async reaches(taskId: string, state: string, timeoutMs?: number): Promise<TaskStatus> {
    return eventually(
      () => `task ${taskId} reaches ${state}; received: ${this.#describeUpdates(taskId)}`,
      () => this.updates.find((status) => status.task_id.value === taskId && status.state === state),
      timeoutMs,
    );
  }

  #describeUpdates(taskId: string): string {
    const updates = this.updates.filter((status) => status.task_id.value === taskId);
    return updates.map(({ state, message = "" }) => `${state} ${message}`).join("; ") || "nothing";
  }

  /** Tears the framework down, which kills its tasks. */
  async end(): Promise<void> {
    await this.#scheduler.teardown();
  }
}
