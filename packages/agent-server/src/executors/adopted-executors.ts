/**
 * Serves the custom executors that were running when the machine was adopted. Their environment cannot change, so they may lack
 * TLS and a token, and know only the previous address. The exceptions apply only on this machine, and end with the last of them.
 */
import type { RequestListener } from "node:http";
import { connect, createServer, type Socket } from "node:net";
import type { AgentState, ExecutorRecord } from "@mesolite/agent";
import { isLoopback } from "@mesolite/base";
import { type ApiRequest, decodeBody, type ExecutorIdentity } from "@mesolite/http-api";
import { pipeStreams } from "@mesolite/net";
import type { AdoptionMark } from "@mesolite/service/adoption-mark";
import { executor } from "@mesolite/wire";
import { executorApi } from "./executor-socket.ts";
import type { ExecutorTokens } from "./executor-tokens.ts";

type Peer = Pick<Socket, "localAddress" | "remoteAddress">;
type Running = ExecutorRecord & NonNullable<AdoptionMark["executors"]>[number];

/** Passes authentication until the body of the call is known. No executor has these IDs. */
const unidentified: ExecutorIdentity = { frameworkId: "", executorId: "", containerId: "" };
/** Two for each executor of a very large machine. */
const maxForwardedConnections = 2_048;

export class AdoptedExecutors {
  readonly #mark: AdoptionMark | undefined;
  readonly #containers: () => AgentState["containers"] | undefined;

  /** @param containers returns undefined until the core has started */
  constructor(mark: AdoptionMark | undefined, containers: () => AgentState["containers"] | undefined) {
    this.#mark = mark;
    this.#containers = containers;
  }

  allowsPlainFrom(peer: Peer): boolean {
    return this.#runningAt(peer).some(({ usesTls }) => !usesTls);
  }

  usesPlainTo(address: string): boolean {
    return this.#running().some(({ usesTls, driverPid }) => !usesTls && driverPid?.endsWith(`@${address}`));
  }

  /** Lets executor calls without a token reach `identify`, unless the previous agent required tokens too. */
  withTokens(listener: RequestListener, tokens: Pick<ExecutorTokens, "tokenOf"> | undefined): RequestListener {
    if (!tokens || !this.#mark?.executors?.length || this.#mark.requiresTokens) return listener;
    return (request, response) => {
      if (executorApi.test(request.url ?? "") && this.#runningAt(request.socket).length > 0)
        request.headers.authorization ??= `Bearer ${tokens.tokenOf(unidentified)}`;
      listener(request, response);
    };
  }

  /** A call in the name of any other executor keeps an identity that the core rejects. */
  identify(request: ApiRequest): ApiRequest {
    const call = request.executor?.containerId === unidentified.containerId && decodeBody(request, executor.Call);
    if (!call || !call.ok) return request;
    const { framework_id, executor_id } = call.value;
    const named = this.#running().find((one) => one.frameworkId === framework_id.value && one.executorId === executor_id.value);
    return named ? { ...request, executor: named } : request;
  }

  /** Forwards connections from the previous addresses of the agent. @returns a function that stops forwarding */
  forwardTo(host: string, port: number, warn: (message: string) => void): () => void {
    const previous = new Set(this.#running().map(({ endpoint }) => endpoint));
    previous.delete(`${host}:${port}`);
    const sockets = new Set<Socket>();
    const forward = (socket: Socket): void => {
      if (this.#runningAt(socket).length === 0) return void socket.destroy();
      sockets.add(socket);
      pipeStreams([socket, connect({ host, port, noDelay: true }), socket], () => sockets.delete(socket));
    };
    const servers = [...previous].flatMap((endpoint) => {
      if (!URL.canParse(`tcp://${endpoint}`)) return [];
      const url = new URL(`tcp://${endpoint}`);
      const server = createServer({ noDelay: true }, forward).listen(Number(url.port), url.hostname);
      server.maxConnections = maxForwardedConnections;
      return server.on("error", ({ message }) => warn(`Executors cannot reach the agent at its previous address: ${message}`));
    });
    return () => {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    };
  }

  #running(): Running[] {
    return (this.#mark?.executors ?? []).flatMap((adopted) => {
      const record = this.#containers()?.get(adopted.containerId);
      return record?.kind === "custom" && record.phase !== "ended" ? { ...record, ...adopted } : [];
    });
  }

  /** A Unix socket has no addresses, and counts as local. */
  #runningAt({ localAddress = "", remoteAddress = "" }: Peer): Running[] {
    const isLocal = remoteAddress === localAddress || isLoopback(remoteAddress);
    return this.#running().filter(({ network }) => isLocal || network?.ipAddresses.includes(remoteAddress));
  }
}
