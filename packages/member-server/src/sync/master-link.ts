import { randomInt } from "node:crypto";
import { Agent } from "node:https";
import { ClientError, clusterApiPath, ClusterClient, type Connection, type Transport } from "@mesolite/client";
import { machineUrl, memberMasters, validate, validateMachineView } from "@mesolite/membership";
import type { Result } from "@mesolite/base";
import { longPollMs, viewResponseSchema } from "../enrollment/protocol.ts";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { type Identity, machineCredential } from "../machine/identity.ts";
import type { Replica } from "../store/replica.ts";
import { validateWithoutBlocking } from "../store/validate-without-blocking.ts";

const requestTimeoutMs = 5_000;
/** A change waits up to 8 s for ZooKeeper. */
const changeTimeoutMs = 10_000;
const maxResponseBytes = 4_000_000;

/** This machine's requests to the member daemons of the masters. Credentials are sent only to a server with a master's certificate. */
export class MasterLink {
  readonly #identity: Identity;
  readonly #replica: Replica;
  readonly #agent = new Agent({ keepAlive: true, maxFreeSockets: 1 });
  readonly #transport: Transport;
  /** Selects the master that an agent polls. The random start spreads the agents over the masters. */
  #turn = randomInt(1_000);
  /** Whether the last poll got a response. Otherwise the next one does not wait, so that a dead master costs less time. */
  #isConnected = false;
  /** The number of consecutive polls that failed, or found no quorum. */
  #misses = 0;

  constructor(identity: Identity, replica: Replica) {
    this.#identity = identity;
    this.#replica = replica;
    this.#transport = clusterTransport({ ca: identity.ca, agent: this.#agent, maxResponseBytes });
  }

  /** Whether this agent machine has polled each of its masters in vain since it last saw a quorum. */
  get hasLostMasters(): boolean {
    return this.#misses >= this.#urls().length;
  }

  /** Waits for a change at one master. After a failure, or if that master has no quorum, the next call tries another master. */
  async poll(signal: AbortSignal): Promise<void> {
    const urls = this.#urls();
    try {
      const hasQuorum = await this.fetchView(urls[this.#turn % urls.length] ?? "", this.#isConnected, signal);
      if (!hasQuorum) this.#turn++;
      this.#misses = hasQuorum ? 0 : this.#misses + 1;
      this.#isConnected = true;
    } catch (error) {
      this.#turn++;
      this.#misses++;
      this.#isConnected = false;
      throw error;
    }
  }

  /**
   * Asks the other masters for news that this master's ZooKeeper session cannot deliver: that the masters have changed while it
   * was down, or that a recovery has dropped it. Unavailable masters are ignored, because the status reports them.
   */
  async checkPeers(signal: AbortSignal): Promise<void> {
    await Promise.allSettled(this.#urls().map((url) => this.fetchView(url, false, signal)));
  }

  /**
   * Updates the replica from the server at `url`.
   * @returns whether that master has a quorum
   */
  async fetchView(url: string, wait: boolean, signal?: AbortSignal): Promise<boolean> {
    const replica = this.#replica;
    const query = { id: this.#identity.config.id, after: replica.view.revision, wait };
    const connection = this.#connect(url, requestTimeoutMs + (wait ? longPollMs : 0));
    try {
      const body = await connection.get<unknown>(`${clusterApiPath}/view`, { query, signal });
      const { view, state, isMember, hasQuorum } = valid(validate(viewResponseSchema, body));
      if (state !== undefined) replica.adoptState(valid(await validateWithoutBlocking(state)));
      else if (view !== undefined) replica.adoptView(valid(validateMachineView(view)));
      replica.confirmMembership(isMember);
      return hasQuorum;
    } catch (error) {
      if (!(error instanceof ClientError && error.code === "machineRemoved")) throw error;
      replica.markRemoved();
      return true;
    }
  }

  async reportReady(signal: AbortSignal): Promise<void> {
    await this.#post(`/machines/${this.#identity.config.name}/ready`, {}, signal);
    this.#replica.confirmMembership(true);
  }

  async certify(publicKey: string, signal?: AbortSignal): Promise<string> {
    return (await this.#post<{ readonly certificate: string }>("/certificate", { publicKey }, signal)).certificate;
  }

  close(): void {
    this.#agent.destroy();
  }

  /** Both requests that use this method are idempotent, so they may be repeated on another master. */
  async #post<T>(path: string, body: unknown, signal?: AbortSignal): Promise<T> {
    const connection = this.#connect(this.#urls(), changeTimeoutMs);
    return (await connection.request<T>("POST", clusterApiPath + path, { body, signal, isReadOnly: true })).body;
  }

  #urls(): string[] {
    const others = memberMasters(this.#replica.view).filter(({ id }) => id !== this.#identity.config.id);
    return others.map((master) => machineUrl(master, "cluster"));
  }

  #connect(url: string | readonly string[], timeoutMs: number): Connection {
    const credential = machineCredential(this.#identity.config);
    return new ClusterClient({ url, credential, timeoutMs, transport: this.#transport }).connection;
  }
}

function valid<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(`the master's response is invalid: ${result.error}`);
  return result.value;
}
