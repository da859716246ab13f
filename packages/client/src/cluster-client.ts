import type {
  AnySchema,
  ClusterAddresses,
  clusterApiOperations,
  ClusterOperationId,
  ClusterStatus,
  Fields,
  Infer,
  Input,
  JoinTokenInfo,
  JoinTokenRequest,
  MachineReport,
  NewJoinToken,
  NewUser,
  ResetUser,
  ObjectSchema,
  Removal,
  User,
  UserRequest,
  Whoami,
} from "@mesolite/api";
import { type CallOptions, type ClientOptions, Connection, encodeSegment, type RequestOptions } from "./connection.ts";
import type { Method } from "./transport.ts";

export const clusterApiPath = "/v2/cluster";

/** The route table by method and path. Only its type is imported, so a client loads no schemas. */
type Operations = { [O in (typeof clusterApiOperations)[ClusterOperationId] as `${O["method"]} ${O["path"]}`]: O };
type Route = keyof Operations;
type OptionsOf<O> = Omit<RequestOptions, "query" | "body"> &
  (O extends { params: infer P } ? { readonly params: Readonly<Record<keyof P, string>> } : unknown) &
  (O extends { query: infer Q extends Fields } ? { readonly query?: Input<ObjectSchema<Q>> } : unknown) &
  (O extends { body: infer B extends AnySchema } ? { readonly body: Input<B> } : unknown);
type Arguments<R extends Route> = Operations[R] extends { params: object } | { body: object }
  ? [options: OptionsOf<Operations[R]>]
  : [options?: OptionsOf<Operations[R]>];
type ResponseOf<R extends Route> = Operations[R] extends { response: infer S extends AnySchema } ? Infer<S> : void;

/**
 * A client for the cluster API of a cluster from `mesolite init`. The URLs are those of the member daemons on master machines, or
 * of Marathon, which forwards the requests. Every method reports a failure by rejecting with a `ClientError`.
 */
export class ClusterClient {
  /** Sends requests that are not checked against the route table. Their paths start with {@link clusterApiPath}. */
  readonly connection: Connection;

  /** The default timeout is 45 s, because removing a master waits for ZooKeeper's reconfiguration. */
  constructor(options: ClientOptions) {
    this.connection = new Connection("cluster", { ...options, timeoutMs: options.timeoutMs ?? 45_000 });
  }

  addresses(options?: CallOptions): Promise<ClusterAddresses> {
    return this.call("GET /addresses", options);
  }

  /** Also works while the cluster has no quorum. */
  status(options?: CallOptions): Promise<ClusterStatus> {
    return this.call("GET /status", options);
  }

  whoami(options?: CallOptions): Promise<Whoami> {
    return this.call("GET /whoami", options);
  }

  /** Returns the report of the machine that receives the request. */
  machine(options?: CallOptions): Promise<MachineReport> {
    return this.call("GET /machine", options);
  }

  /**
   * Removes a machine and revokes its identity.
   * @param options `force`: also remove a machine that still responds. `dryRun`: only check that the removal is allowed.
   */
  removeMachine(
    name: string,
    { force, dryRun, signal }: CallOptions & { readonly force?: boolean | undefined; readonly dryRun?: boolean } = {},
  ): Promise<Removal> {
    return this.call("DELETE /machines/{name}", { signal, query: { force, dryRun }, params: { name } });
  }

  /** Makes the master that receives the request the only master. Requires the root principal of that machine. */
  recover({ dryRun, signal }: CallOptions & { readonly dryRun?: boolean } = {}): Promise<Removal> {
    return this.call("POST /recover", { signal, query: { dryRun } });
  }

  /** Returns the tokens that have neither expired nor been revoked. */
  async joinTokens(options?: CallOptions): Promise<readonly JoinTokenInfo[]> {
    return (await this.call("GET /join-tokens", options)).joinTokens;
  }

  createJoinToken(body: JoinTokenRequest, options?: CallOptions): Promise<NewJoinToken> {
    return this.call("POST /join-tokens", { ...options, body });
  }

  revokeJoinToken(id: string, options?: CallOptions): Promise<void> {
    return this.call("DELETE /join-tokens/{id}", { ...options, params: { id } });
  }

  async users(options?: CallOptions): Promise<readonly User[]> {
    return (await this.call("GET /users", options)).users;
  }

  addUser(body: UserRequest, options?: CallOptions): Promise<NewUser> {
    return this.call("POST /users", { ...options, body });
  }

  removeUser(name: string, options?: CallOptions): Promise<void> {
    return this.call("DELETE /users/{name}", { ...options, params: { name } });
  }

  /** Replaces the user's password with a newly generated one. */
  resetPassword(name: string, options?: CallOptions): Promise<ResetUser> {
    return this.call("POST /users/{name}/password", { ...options, params: { name } });
  }

  /** Sends a request to a route that returns JSON or nothing, such as `call("GET /backups")`. */
  async call<R extends Route>(route: R, ...[options]: Arguments<R>): Promise<ResponseOf<R>> {
    return (await this.connection.request<ResponseOf<R>>(...requestOf(route, options))).body;
  }

  /** Sends a request to a route that returns a file. The caller must iterate over the result. */
  async download<R extends Route>(route: R, ...[options]: Arguments<R>): Promise<AsyncIterable<Uint8Array>> {
    return (await this.connection.open(...requestOf(route, options))).body;
  }
}

function requestOf(route: Route, options: object = {}): [Method, string, RequestOptions] {
  const [method, template] = route.split(" ") as [Method, string];
  const { params } = options as { readonly params?: Readonly<Record<string, string>> };
  return [
    method,
    clusterApiPath + template.replace(/\{(\w+)\}/g, (_, name: string) => encodeSegment(params?.[name] ?? "")),
    options,
  ];
}
