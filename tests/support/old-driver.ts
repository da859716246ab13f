import { createHmac } from "node:crypto";
import { type LibprocessNode, openLibprocessNode } from "@mesolite/net";
import {
  type authentication,
  type internal,
  libprocessMessages,
  type MessageCodec,
  type Offer,
  type TaskInfo,
} from "@mesolite/wire";
import { eventually } from "./eventually.ts";

/**
 * `calls` behaves like libmesos since 0.24. `messages` behaves like older drivers and drivers in other languages, which send
 * plain HTTP requests.
 */
export type DriverProtocol = "calls" | "messages";

interface ReceivedMessage {
  readonly from: string;
  readonly name: string;
  readonly body: unknown;
}

const codecs = libprocessMessages as unknown as Readonly<Record<string, MessageCodec<unknown>>>;

/** A scheduler driver from before the v1 API. It exchanges libprocess messages with the master and agents. */
export class OldDriver {
  readonly received: ReceivedMessage[] = [];
  id = "";
  readonly #node: LibprocessNode;
  readonly #protocol: DriverProtocol;
  readonly #master: string;

  private constructor(node: LibprocessNode, received: ReceivedMessage[], master: string, protocol: DriverProtocol) {
    this.#node = node;
    this.received = received;
    this.#master = master;
    this.#protocol = protocol;
  }

  static async start(master: string, protocol: DriverProtocol): Promise<OldDriver> {
    const received: ReceivedMessage[] = [];
    const node = await openLibprocessNode({
      host: "127.0.0.1",
      port: 0,
      listener: (_request, response) => void response.writeHead(404).end(),
      onMessage: ({ from, name, body }) => void received.push({ from, name, body: codecs[name]?.decode(body) }),
      onLinkBroken: () => {},
    });
    return new OldDriver(node, received, master, protocol);
  }

  get pid(): string {
    return this.#node.pid("scheduler(1)");
  }

  /** @param to the recipient's PID; the master by default */
  async send(name: string, body: unknown, to = `master@${this.#master}`): Promise<void> {
    const bytes = codecs[name]?.encode(body) ?? new Uint8Array();
    if (this.#protocol === "calls") return this.#node.send("scheduler(1)", to, name, bytes);
    const [id, address] = to.split("@");
    const headers = { "Libprocess-From": this.pid, "Content-Type": "application/x-protobuf" };
    const reply = await fetch(`http://${address}/${id}/${name}`, { method: "POST", headers, body: bytes.slice() });
    if (reply.status !== 202) throw new Error(`${name} got the response status ${reply.status}`);
  }

  /**
   * Authenticates with CRAM-MD5, as libmesos does before it registers.
   * @returns the short name of the master's final message
   */
  async authenticate(principal: string, secret: string): Promise<string> {
    this.received.length = 0;
    await this.send("mesos.internal.AuthenticateMessage", { pid: this.pid });
    const session = await this.#senderOf("AuthenticationMechanisms");
    await this.send("mesos.internal.AuthenticationStartMessage", { mechanism: "CRAM-MD5" }, session);
    const { data } = await this.waitForMessage<authentication.AuthenticationStepMessage>("AuthenticationStep");
    const digest = createHmac("md5", secret).update(data).digest("hex");
    const reply = { data: new TextEncoder().encode(`${principal} ${digest}`) };
    await this.send("mesos.internal.AuthenticationStepMessage", reply, session);
    return eventually("the master completes or rejects the authentication", () =>
      ["AuthenticationCompleted", "AuthenticationFailed"].find((name) => this.all(name).length > 0),
    );
  }

  /** Waits for a message with this name, and returns its sender. */
  #senderOf(name: string): Promise<string> {
    return eventually(
      `the driver receives ${name}`,
      () => this.received.find((one) => one.name === `mesos.internal.${name}Message`)?.from,
    );
  }

  async register(name: string, principal?: string): Promise<void> {
    const framework = { user: "root", name, failover_timeout: 600, principal };
    if (this.#protocol === "messages") await this.send("mesos.internal.RegisterFrameworkMessage", { framework });
    else await this.send("mesos.scheduler.Call", { type: "SUBSCRIBE", subscribe: { framework_info: framework } });
    await eventually("the master responds", () => this.all("FrameworkRegistered").length + this.all("FrameworkError").length > 0);
    const [refusal] = this.all<internal.FrameworkErrorMessage>("FrameworkError");
    if (refusal) throw new Error(refusal.message);
    this.id = (await this.waitForMessage<internal.FrameworkRegisteredMessage>("FrameworkRegistered")).framework_id.value;
  }

  /** Waits for a matching message with this name, and returns the newest one. */
  waitForMessage<Body>(name: string, fits: (body: Body) => boolean = () => true): Promise<Body> {
    return eventually(`the driver receives ${name}; received so far: ${this.received.map((one) => one.name).join(", ")}`, () =>
      this.all<Body>(name).findLast(fits),
    );
  }

  all<Body>(name: string): Body[] {
    return this.received.filter((one) => one.name === `mesos.internal.${name}Message`).map(({ body }) => body as Body);
  }

  async launch(offer: Offer, task: TaskInfo): Promise<void> {
    const framework_id = { value: this.id };
    const offer_ids = [offer.id];
    if (this.#protocol === "messages")
      return this.send("mesos.internal.LaunchTasksMessage", { framework_id, offer_ids, tasks: [task], filters: {} });
    const operations = [{ type: "LAUNCH", launch: { task_infos: [task] } }];
    return this.send("mesos.scheduler.Call", { type: "ACCEPT", framework_id, accept: { offer_ids, operations } });
  }

  /** Waits for an update of the task with this state, and acknowledges it. */
  async reaches(taskId: string, state: string): Promise<internal.StatusUpdateMessage> {
    const isIt = ({ update: { status } }: internal.StatusUpdateMessage): boolean =>
      status.task_id.value === taskId && status.state === state;
    const message = await this.waitForMessage<internal.StatusUpdateMessage>("StatusUpdate", isIt);
    const { agent_id, uuid, status } = message.update;
    const framework_id = { value: this.id };
    const acknowledge = { agent_id, task_id: status.task_id, uuid };
    if (this.#protocol === "messages")
      await this.send("mesos.internal.StatusUpdateAcknowledgementMessage", { framework_id, ...acknowledge });
    else await this.send("mesos.scheduler.Call", { type: "ACKNOWLEDGE", framework_id, acknowledge });
    return message;
  }

  /** Closes the connections, as an exit of the driver's process would. */
  async exit(): Promise<void> {
    await this.#node.close(0);
  }
}
