/** The typed clients of `@mesolite/client`, with the login context and the transport for Node.js as the defaults. */
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import * as client from "@mesolite/client";
import { nodeTransportWith } from "@mesolite/client/node";
import { clusterUrl, findLeader, findResponding } from "@mesolite/net";
import type { TaskStatus } from "@mesolite/wire";
import { type ClusterAccess, clusterAccess, type ServerKind } from "./cluster-access.ts";

/** Without `url`, a client uses MESOLITE_MASTER or MESOLITE_MARATHON, or else the context of `mesolite login`, or else `mesolite up`. */
export interface ContextClientOptions extends Omit<client.ClientOptions, "url"> {
  readonly url?: client.ClientOptions["url"] | undefined;
  /** The name of the context. Default: MESOLITE_CONTEXT, or else the current context. */
  readonly context?: string | undefined;
}

/**
 * A client for Marathon's REST API and event stream.
 * @example
 * const marathon = new MarathonClient();
 * await marathon.apps.put("/web", { cmd: "python3 -m http.server $PORT0", instances: 2 });
 */
export class MarathonClient extends client.MarathonClient {
  constructor(options: ContextClientOptions = {}) {
    super(withDefaults("marathon", options));
  }
}

/** A client for the operator API of the leading master. */
export class MasterClient extends client.MasterClient {
  constructor(options: ContextClientOptions = {}) {
    super(withDefaults("master", options));
  }

  /**
   * Returns a text file from the sandbox of a task's executor. The master forwards the request, so the client needs no route to
   * the agent. Mesolite only.
   * @param task a status update of the task
   * @throws ClientError, or TypeError if the status names no agent
   */
  async taskOutput(
    frameworkId: string,
    task: Pick<TaskStatus, "task_id" | "agent_id" | "executor_id">,
    file = "stdout",
    options?: client.CallOptions,
  ): Promise<string> {
    const { task_id, agent_id, executor_id = task_id } = task;
    if (!agent_id) throw new TypeError(`taskOutput: the status of task '${task_id.value}' has no agent_id`);
    const query = { path: `/frameworks/${frameworkId}/executors/${executor_id.value}/runs/latest/${file}` };
    const route = `/agents/${encodeURIComponent(agent_id.value)}/files/download`;
    return text((await this.connection.open("GET", route, { ...options, query })).body);
  }
}

function withDefaults(kind: ServerKind, options: ContextClientOptions): client.ClientOptions {
  // A custom transport has its own TLS settings, which may not protect the context's password.
  if (options.transport && options.url !== undefined) return { ...options, url: options.url };
  const { addresses, login, context } = clusterAccess(kind, options.url, options);
  if (addresses.some((address) => address.startsWith("zk://")))
    throw new TypeError('url: a zk:// address must be that of the context in use. Run "mesolite login", or list the servers');
  const url = addresses.map((address) =>
    address.includes("://") ? address : kind === "master" ? clusterUrl(address) : `http://${address}`,
  );
  const send = options.transport ?? nodeTransportWith(context?.tls);
  const needsTls = context !== undefined && url.every((each) => each.startsWith("https:"));
  const transport: client.Transport = (request) =>
    needsTls && !request.url.startsWith("https:")
      ? Promise.reject(new Error("the redirect was not followed, because it changes the scheme"))
      : send(request);
  const locates = context !== undefined && url.length > 1 && options.latestUrls === undefined;
  return {
    ...options,
    ...login,
    url,
    transport,
    locator: options.locator ?? (locates ? serverLocator(kind, context) : undefined),
  };
}

/** An election after a machine has failed takes ZooKeeper's session timeout and a few seconds more. */
const electionTimeoutMs = 30_000;
const retryDelayMs = 1_000;
const maxRetries = 3;

/** Probes the servers before a request, because a write to a machine without power times out and cannot be repeated. */
function serverLocator(kind: ServerKind, { latestUrls, tls }: NonNullable<ClusterAccess["context"]>): client.ServerLocator {
  let found: { readonly url: string; readonly atMs: number } | undefined;
  let search: Promise<string> | undefined;
  const find = async (): Promise<string> => {
    for (const deadlineMs = performance.now() + electionTimeoutMs; ; await sleep(retryDelayMs)) {
      const urls = latestUrls();
      const probe = kind === "master" ? findLeader(urls, { tls }) : findResponding(urls, "/ping", { tls });
      found = await probe.then((url) => ({ url, atMs: performance.now() })).catch(() => undefined);
      // If no server works, the request fails with the error of the first one.
      if (found || performance.now() >= deadlineMs) return found?.url ?? urls[0] ?? "";
    }
  };
  return {
    locate: async () =>
      found && performance.now() - found.atMs < retryDelayMs
        ? found.url
        : (search ??= find().finally(() => (search = undefined))),
    shouldRetry: async (_error, retries) => found !== undefined && retries < maxRetries && sleep(retryDelayMs, true),
  };
}
