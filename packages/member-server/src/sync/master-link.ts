import { randomInt } from "node:crypto";
import { type LinkRequest, viewResponseSchema } from "@mesolite/api";
import { ClientError, ClusterClient, TimeoutBackoff, type Transport } from "@mesolite/client";
import {
  machineUrl,
  memberMasters,
  type Standing,
  standingOf,
  standingOfCode,
  validate,
  validateMachineView,
} from "@mesolite/membership";
import type { Result } from "@mesolite/base";
import { longPollMs } from "../enrollment/protocol.ts";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { type Identity, machineCredential } from "../machine/identity.ts";
import { isCompleteView, peersDigest } from "../machine/machine-view.ts";
import { hasAddress, missingAddressError } from "../machine/presence.ts";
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
  readonly #transport: Transport;
  #backoff = new TimeoutBackoff();
  /** Selects the master that an agent polls. The random start spreads the agents over the masters. */
  #turn = randomInt(1_000);
  /** Whether the last poll got a response. Otherwise the next one does not wait, so that a dead master costs less time. */
  #isConnected = false;
  /** The number of consecutive polls that failed, or found no quorum. */
  #misses = 0;
  #dismissal: Standing | undefined;

  constructor(identity: Identity, replica: Replica) {
    this.#identity = identity;
    this.#replica = replica;
    this.#transport = clusterTransport({ ca: () => identity.access.ca, maxResponseBytes });
    const { config, keys } = identity;
    if (config.suspension === "moved" || config.suspension === "dropped") this.#dismiss(config.suspension);
    if (!keys) return;
    // A master also receives the state from ZooKeeper.
    const checkStanding = (): void => this.#dismiss(standingOf(replica.state, config));
    replica.onChange(checkStanding);
    checkStanding();
  }

  /** The reason why this machine must stop, if there is one. */
  get dismissal(): Standing | undefined {
    return this.#dismissal;
  }

  /** Whether this agent machine has polled each of its masters in vain since it last saw a quorum. */
  get hasLostMasters(): boolean {
    return this.#misses >= this.urls().length;
  }

  /** Waits for a change at one master. After a failure, or if that master has no quorum, the next call tries another master. */
  async poll(signal: AbortSignal): Promise<void> {
    const urls = this.urls();
    // While another master may respond, trying that one is faster than waiting.
    if (!this.hasLostMasters) this.#backoff = new TimeoutBackoff();
    try {
      const url = urls[this.#turn % urls.length] ?? "";
      const hasQuorum = await this.fetchView(url, this.#isConnected, signal, this.#backoff);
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
    await Promise.allSettled(this.urls().map((url) => this.fetchView(url, false, signal)));
  }

  /**
   * Updates the replica from the server at `url`.
   * @returns whether that master has a quorum
   */
  async fetchView(url: string, wait: boolean, signal?: AbortSignal, backoff?: TimeoutBackoff): Promise<boolean> {
    const replica = this.#replica;
    const { id, ip, zookeeperId } = this.#identity.config;
    const after = wait || this.#identity.keys || isCompleteView(replica.view) ? replica.view.revision : -1;
    const peers = replica.view.network?.peers ?? [];
    const query = { id, ip, zookeeperId, after, wait, peers: peersDigest(replica.view) };
    const client = this.#connect(url, requestTimeoutMs + (wait ? longPollMs : 0));
    try {
      const body = await client.call("GET /view", { query, signal, backoff });
      const { view, state, isMember, hasQuorum, hasSamePeers } = valid(validate(viewResponseSchema, body));
      if (state !== undefined) replica.adoptState(valid(await validateWithoutBlocking(state)));
      else if (view !== undefined) {
        const received = valid(validateMachineView(view));
        replica.adoptView(hasSamePeers && received.network ? { ...received, network: { ...received.network, peers } } : received);
      }
      replica.confirmMembership(isMember);
      return hasQuorum;
    } catch (error) {
      if (error instanceof ClientError && error.status === 401) replica.onOutdatedKeys();
      const standing = error instanceof ClientError ? standingOfCode(error.code) : undefined;
      if (standing === undefined || standing === "unknown") throw error;
      this.#dismiss(standing);
      return true;
    }
  }

  /** This request and the next two are idempotent, so they may be repeated on another master. */
  async reportReady(signal: AbortSignal): Promise<void> {
    const options = { params: { name: this.#identity.config.name }, signal, isReadOnly: true };
    await this.#connect(this.urls(), changeTimeoutMs).call("POST /machines/{name}/ready", options);
    this.#replica.confirmMembership(true);
  }

  async certify(publicKey: string, signal?: AbortSignal): Promise<string> {
    const options = { body: { publicKey }, signal, isReadOnly: true };
    return (await this.#connect(this.urls(), changeTimeoutMs).call("POST /certificate", options)).certificate;
  }

  async registerLink(body: LinkRequest, signal: AbortSignal): Promise<void> {
    const options = { params: { name: this.#identity.config.name }, body, signal, isReadOnly: true };
    await this.#connect(this.urls(), changeTimeoutMs).call("POST /machines/{name}/link", options);
  }

  /** @throws if the host has lost the address under which the masters know this machine */
  async checkOwnAddress(): Promise<void> {
    if (!(await hasAddress(this.#identity.config.ip))) throw missingAddressError(this.#identity.config);
  }

  #dismiss(standing: Standing): void {
    if (this.#dismissal !== undefined || standing === "listed" || standing === "unknown") return;
    this.#dismissal = standing;
    this.#replica.markRemoved();
  }

  /** The cluster API of the other masters. */
  urls(): string[] {
    const others = memberMasters(this.#replica.view).filter(({ id }) => id !== this.#identity.config.id);
    return others.map((master) => machineUrl(master, "cluster"));
  }

  #connect(url: string | readonly string[], timeoutMs: number): ClusterClient {
    const credential = machineCredential(this.#identity);
    return new ClusterClient({ url, credential, timeoutMs, transport: this.#transport });
  }
}

function valid<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(`the master's response is invalid: ${result.error}`);
  return result.value;
}
