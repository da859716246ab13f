import type {
  ClusterAddresses,
  ClusterStatus,
  JoinTokenInfo,
  JoinTokenRequest,
  MachineReport,
  NewJoinToken,
  NewUser,
  Removal,
  User,
  UserRequest,
  Whoami,
} from "@mesolite/api";
import { type CallOptions, type ClientOptions, Connection, encodeSegment, type RequestOptions } from "./connection.ts";
import type { Method } from "./transport.ts";

export const clusterApiPath = "/v2/cluster";

/**
 * A client for the cluster API of a cluster from `mesolite init`. The URLs are those of the member daemons on master machines, or
 * of Marathon, which forwards the requests. Every method reports a failure by rejecting with a `ClientError`.
 */
export class ClusterClient {
  /** Use this for endpoints that have no method in this class. Their paths start with {@link clusterApiPath}. */
  readonly connection: Connection;

  /** The default timeout is 45 s, because removing a master waits for ZooKeeper's reconfiguration. */
  constructor(options: ClientOptions) {
    this.connection = new Connection("cluster", { ...options, timeoutMs: options.timeoutMs ?? 45_000 });
  }

  addresses(options?: CallOptions): Promise<ClusterAddresses> {
    return this.#send("GET", "/addresses", options);
  }

  /** Also works while the cluster has no quorum. */
  status(options?: CallOptions): Promise<ClusterStatus> {
    return this.#send("GET", "/status", options);
  }

  whoami(options?: CallOptions): Promise<Whoami> {
    return this.#send("GET", "/whoami", options);
  }

  /** Returns the report of the machine that receives the request. */
  machine(options?: CallOptions): Promise<MachineReport> {
    return this.#send("GET", "/machine", options);
  }

  /**
   * Removes a machine and revokes its identity.
   * @param options `force`: also remove a machine that still responds. `dryRun`: only check that the removal is allowed.
   */
  removeMachine(
    name: string,
    { force, dryRun, signal }: CallOptions & { readonly force?: boolean | undefined; readonly dryRun?: boolean } = {},
  ): Promise<Removal> {
    return this.#send("DELETE", `/machines/${encodeSegment(name)}`, { signal, query: { force, dryRun } });
  }

  /** Makes the master that receives the request the only master. Requires the root principal of that machine. */
  recover({ dryRun, signal }: CallOptions & { readonly dryRun?: boolean } = {}): Promise<Removal> {
    return this.#send("POST", "/recover", { signal, query: { dryRun } });
  }

  /** Returns the tokens that have neither expired nor been revoked. */
  async joinTokens(options?: CallOptions): Promise<readonly JoinTokenInfo[]> {
    return (await this.#send<{ readonly joinTokens: readonly JoinTokenInfo[] }>("GET", "/join-tokens", options)).joinTokens;
  }

  createJoinToken(body: JoinTokenRequest, options?: CallOptions): Promise<NewJoinToken> {
    return this.#send("POST", "/join-tokens", { ...options, body });
  }

  revokeJoinToken(id: string, options?: CallOptions): Promise<void> {
    return this.#send("DELETE", `/join-tokens/${encodeSegment(id)}`, options);
  }

  async users(options?: CallOptions): Promise<readonly User[]> {
    return (await this.#send<{ readonly users: readonly User[] }>("GET", "/users", options)).users;
  }

  addUser(body: UserRequest, options?: CallOptions): Promise<NewUser> {
    return this.#send("POST", "/users", { ...options, body });
  }

  removeUser(name: string, options?: CallOptions): Promise<void> {
    return this.#send("DELETE", `/users/${encodeSegment(name)}`, options);
  }

  /** Replaces the user's password with a newly generated one. */
  resetPassword(name: string, options?: CallOptions): Promise<NewUser> {
    return this.#send("POST", `/users/${encodeSegment(name)}/password`, options);
  }

  async #send<T>(method: Method, path: string, options?: RequestOptions): Promise<T> {
    return (await this.connection.request<T>(method, clusterApiPath + path, options)).body;
  }
}
