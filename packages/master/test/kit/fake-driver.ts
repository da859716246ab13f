import { must } from "@mesolite/base";
import type { DriverBoundMessage, DriverMessage } from "@mesolite/master";
import type { FrameworkInfo, internal, Offer, scheduler, TaskInfo, v0 } from "@mesolite/wire";
import type { TestEnvironment } from "./test-environment.ts";

type BodyOf<N extends DriverBoundMessage["name"]> = Extract<DriverBoundMessage, { name: N }>["body"];

/** A scripted scheduler driver that records the messages it receives. */
export class FakeDriver {
  id: string | undefined;
  received: DriverBoundMessage[] = [];
  info: FrameworkInfo;
  isAlive = true;
  readonly world: TestEnvironment;
  readonly pid: string;

  constructor(world: TestEnvironment, pid: string, info: Partial<FrameworkInfo>) {
    this.world = world;
    this.pid = pid;
    this.info = { user: "root", name: "old", failover_timeout: 60, checkpoint: true, ...info };
  }

  sendMessage(message: DriverMessage): void {
    this.world.step({ kind: "messageReceived", from: this.pid, message });
  }

  call(call: v0.SchedulerCall): void {
    this.sendMessage({ name: "mesos.scheduler.Call", body: { framework_id: { value: this.id ?? "" }, ...call } });
  }

  get infoWithId(): FrameworkInfo {
    return this.id === undefined ? this.info : { ...this.info, id: { value: this.id } };
  }

  /** Subscribes with a Call, as drivers do since 0.24. */
  subscribe(force = false, change: Partial<scheduler.Call_Subscribe> = {}): this {
    const framework_id = this.id === undefined ? undefined : { value: this.id };
    this.call({ type: "SUBSCRIBE", framework_id, subscribe: { framework_info: this.infoWithId, force, ...change } });
    return this;
  }

  /** Subscribes with the legacy messages of drivers before 0.24. */
  register(failover = false): this {
    const framework = this.infoWithId;
    if (this.id === undefined) this.sendMessage({ name: "mesos.internal.RegisterFrameworkMessage", body: { framework } });
    else this.sendMessage({ name: "mesos.internal.ReregisterFrameworkMessage", body: { framework, failover } });
    return this;
  }

  /** Simulates the exit of the driver's process. */
  exit(): void {
    this.isAlive = false;
    this.breakLink();
    this.isAlive = true; // Stands in for the next process at this address.
  }

  breakLink(): void {
    this.world.step({ kind: "linkBroken", pid: this.pid });
  }

  receive(message: DriverBoundMessage): void {
    this.received.push(message);
    if (message.name === "mesos.internal.FrameworkRegisteredMessage") this.id = message.body.framework_id.value;
  }

  messages<N extends DriverBoundMessage["name"]>(name: N): BodyOf<N>[] {
    return this.received.filter((message) => message.name === name).map((message) => message.body as BodyOf<N>);
  }

  /** The short names of all received messages, such as `ResourceOffers`. */
  get receivedNames(): readonly string[] {
    return this.received.map(({ name }) => name.replace(/^mesos\.internal\.(.*)Message$/, "$1"));
  }

  get offers(): readonly Offer[] {
    const rescinded = new Set(this.messages("mesos.internal.RescindResourceOfferMessage").map(({ offer_id }) => offer_id.value));
    const all = this.messages("mesos.internal.ResourceOffersMessage").flatMap(({ offers }) => offers ?? []);
    return all.filter((offer) => !rescinded.has(offer.id.value));
  }

  get lastOffer(): Offer {
    return must(this.offers.at(-1), "an offer");
  }

  get updates(): readonly internal.StatusUpdateMessage[] {
    return this.messages("mesos.internal.StatusUpdateMessage");
  }

  launch(offer: Offer, ...tasks: readonly TaskInfo[]): void {
    const operations = [{ type: "LAUNCH", launch: { task_infos: tasks } } as const];
    this.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations } });
  }
}
