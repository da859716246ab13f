import type { Random } from "@mesolite/base";
import type { DriverBoundMessage, DriverMessage } from "@mesolite/master";
import type { FrameworkInfo, scheduler, TaskStatus } from "@mesolite/wire";
import type { EventQueue } from "./event-queue.ts";
import type { SchedulerClient, SchedulerService } from "./scheduler-streams.ts";
import type { SimulatedNetwork } from "./simulated-network.ts";

export interface SchedulerDriverParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  /** A unique address, such as `127.0.9.1:4000`. */
  readonly address: string;
  /** Returns the PID of the master that the driver believes is the leader. */
  readonly leader: () => string | undefined;
  /** Called when the framework receives a status update. */
  readonly received: (status: TaskStatus) => void;
}

/**
 * The legacy scheduler driver of one framework. It listens on its own address, uses libprocess, and retries registration until it
 * gets a response. It reregisters when its link breaks or the leader changes.
 */
export class SchedulerDriver implements SchedulerService {
  readonly #parts: SchedulerDriverParts;
  #client: SchedulerClient | undefined;
  #incarnation: number | undefined;
  #master: string | undefined;
  #frameworkId: string | undefined;
  #isConnected = false;
  /**
   * Whether the scheduler has registered since its process started. Once it has, it must not force later registrations, because
   * that could displace another scheduler that has taken over the framework.
   */
  #hasRegistered = false;
  #attempts = 0;

  constructor(parts: SchedulerDriverParts) {
    this.#parts = parts;
    parts.network.listen(parts.address, {
      neverDoubles: true,
      incarnation: () => this.#client?.incarnation(),
      receive: (from, message) => this.#receive(from, message as DriverBoundMessage),
      linkBroken: (pid) => pid === this.#master && this.#disconnected(),
    });
  }

  subscribe(client: SchedulerClient, info: FrameworkInfo, suppressed_roles: readonly string[]): void {
    const incarnation = client.incarnation();
    if (incarnation === undefined) return;
    if (incarnation !== this.#incarnation) this.#hasRegistered = false;
    this.#client = client;
    this.#incarnation = incarnation;
    this.#isConnected = false;
    const attempt = ++this.#attempts;
    const force = info.id !== undefined && !this.#hasRegistered;
    const register = (): void => {
      if (attempt !== this.#attempts || client.incarnation() !== incarnation) return;
      const { queue, random, network, address, leader } = this.#parts;
      const master = leader();
      if (this.#isConnected && master !== undefined && master !== this.#master) return this.#disconnected();
      if (!this.#isConnected && master !== undefined) {
        this.#master = master;
        network.link(address, master);
        const subscribe = { framework_info: info, suppressed_roles, force };
        this.#send({ name: "mesos.scheduler.Call", body: { type: "SUBSCRIBE", framework_id: info.id, subscribe } });
      }
      queue.after(1_000 + random.int(3_000), register);
    };
    register();
  }

  call(client: SchedulerClient, call: scheduler.Call): void {
    if (!this.#isConnected || client.incarnation() !== this.#incarnation) return client.callFailed(call, "not connected");
    this.#send({
      name: "mesos.scheduler.Call",
      body: { ...call, subscribe: undefined, framework_id: { value: this.#frameworkId ?? "" } },
    });
    if (call.type === "TEARDOWN") this.#disconnected(); // The framework is gone, so the scheduler starts over.
  }

  clientEnded(): void {
    this.#isConnected = false;
    this.#attempts++;
    this.#parts.network.processEnded(this.#parts.address);
  }

  #send(message: DriverMessage): void {
    const { network, address } = this.#parts;
    if (this.#master !== undefined) network.send(`scheduler-${this.#incarnation}@${address}`, this.#master, message);
  }

  #disconnected(): void {
    if (!this.#isConnected) return; // The driver is already retrying.
    this.#isConnected = false;
    this.#attempts++;
    this.#client?.disconnected();
  }

  #receive(from: string, { name, body }: DriverBoundMessage): void {
    const client = this.#client;
    if (!client || from !== this.#master) return;
    switch (name) {
      case "mesos.internal.FrameworkRegisteredMessage":
      case "mesos.internal.FrameworkReregisteredMessage":
        if (this.#isConnected) return;
        this.#isConnected = true;
        this.#hasRegistered = true;
        this.#frameworkId = body.framework_id.value;
        return client.event({ type: "SUBSCRIBED", subscribed: body });
      case "mesos.internal.FrameworkErrorMessage":
        client.event({ type: "ERROR", error: body });
        this.#isConnected = true;
        return this.#disconnected();
      default:
        if (this.#isConnected) this.#pass(client, name, body);
    }
  }

  #pass(client: SchedulerClient, name: DriverBoundMessage["name"], body: DriverBoundMessage["body"]): void {
    if (name === "mesos.internal.ResourceOffersMessage") client.event({ type: "OFFERS", offers: body as scheduler.Event_Offers });
    if (name === "mesos.internal.InverseOffersMessage")
      client.event({ type: "INVERSE_OFFERS", inverse_offers: body as scheduler.Event_InverseOffers });
    if (name === "mesos.internal.RescindInverseOfferMessage")
      client.event({ type: "RESCIND_INVERSE_OFFER", rescind_inverse_offer: body as scheduler.Event_RescindInverseOffer });
    if (name !== "mesos.internal.StatusUpdateMessage" || !("update" in body)) return;
    const { status } = body.update;
    this.#parts.received(status);
    client.event({ type: "UPDATE", update: { status } });
  }
}
