/**
 * Runs an interactive command in a container on any Mesos agent, through the agent's operator API. A session uses three
 * connections: one for output, one for input, and one that waits for the exit status.
 */
import { type IncomingMessage, type OutgoingHttpHeaders, type ClientRequest, request } from "node:http";
import { urlToHttpOptions } from "node:url";
import { err, errorMessage, ok, type Result, type TerminalSize } from "@mesolite/base";
import { recordType } from "@mesolite/http-api";
import { authorizationOf } from "../http/open-url.ts";
import { nodeConnection } from "../tls/client-connections.ts";
import { agent, type CommandInfo, type ContainerID, encodeRecord, RecordDecoder } from "@mesolite/wire";

export interface RemoteCommand {
  readonly command: CommandInfo;
  /** If set, the command runs on a terminal of this size. */
  readonly terminal?: TerminalSize | undefined;
  /** The `Authorization` header for all requests to the agent. */
  readonly authorization?: string | undefined;
}

export interface RemoteOutput {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Uint8Array;
}

export interface RemoteSession {
  /** @throws if the connection breaks */
  readonly output: AsyncIterable<RemoteOutput>;
  /** Resolves when more input can be written. */
  write(bytes: Uint8Array): Promise<void>;
  endInput(): void;
  resize(size: TerminalSize): void;
  /** The exit status as a shell reports it (128 + the signal number if the command was killed), or undefined if it is unknown. */
  readonly status: Promise<number | undefined>;
  /** Kills the command if it is still running. */
  close(): void;
}

export type SessionProblem =
  | { readonly kind: "unreachable"; readonly message: string }
  | { readonly kind: "refused"; readonly status: number; readonly message: string };

interface Endpoint {
  readonly origin: string;
  readonly authorization: string | undefined;
}

const protobuf = "application/x-protobuf";
const connectTimeoutMs = 10_000;
/**
 * The heartbeat interval on the input stream. Like Apache Mesos's clients, we send heartbeats because proxies close idle
 * connections.
 */
const heartbeatMs = 30_000;
/** Error response bodies are truncated to this length. */
const maxErrorChars = 1_000;

/**
 * @param origin `http://host:port`, optionally with credentials before the host, as in `openUrl`
 * @param id the session's container ID, which must be new to the agent
 * @param parent the container to run in
 */
export async function openRemoteSession(
  origin: string,
  id: string,
  parent: ContainerID,
  { command, terminal, authorization }: RemoteCommand,
): Promise<Result<RemoteSession, SessionProblem>> {
  const endpoint: Endpoint = { origin, authorization };
  const container_id: ContainerID = { value: id, parent };
  const container = terminal && ({ type: "MESOS", tty_info: { window_size: terminal } } as const);
  const launch: agent.Call = {
    type: "LAUNCH_NESTED_CONTAINER_SESSION",
    launch_nested_container_session: { container_id, command, container },
  };
  try {
    const accept = { "Content-Type": protobuf, Accept: recordType, "Message-Accept": protobuf };
    const output = await responseTo(post(endpoint, accept, agent.Call.encode(launch)));
    if (output.statusCode !== 200) return err(await errorOf(output));
    return ok(new OpenSession(endpoint, container_id, output));
  } catch (error) {
    return err({ kind: "unreachable", message: errorMessage(error) });
  }
}

/** Sends input to a session, or to the main command of a container. */
export class RemoteInput {
  /** Resolves when the agent stops accepting input, with the reason unless the command has exited. */
  readonly ended: Promise<SessionProblem | undefined>;
  readonly #input: ClientRequest;
  readonly #heartbeat: NodeJS.Timeout;

  constructor(endpoint: Endpoint, container_id: ContainerID) {
    const types = { "Content-Type": recordType, "Message-Content-Type": protobuf, Accept: protobuf };
    this.#input = post(endpoint, types);
    this.ended = responseTo(this.#input)
      .then((response) => (response.statusCode === 200 ? void response.resume() : errorOf(response)))
      .catch((error: Error): SessionProblem => ({ kind: "unreachable", message: error.message }));
    this.#send({ type: "CONTAINER_ID", container_id });
    const heartbeat = { interval: { nanoseconds: heartbeatMs * 1e6 } };
    this.#heartbeat = setInterval(() => this.#control({ type: "HEARTBEAT", heartbeat }), heartbeatMs).unref();
  }

  async write(data: Uint8Array): Promise<void> {
    const input = this.#input;
    // Do not send empty data, because the agent would take it as the end of the input.
    if (data.length === 0 || input.destroyed) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        input.off("close", done);
        resolve();
      };
      input.once("close", done);
      this.#send({ type: "PROCESS_IO", process_io: { type: "DATA", data: { type: "STDIN", data } } }, done);
    });
  }

  endInput(): void {
    this.#send({ type: "PROCESS_IO", process_io: { type: "DATA", data: { type: "STDIN", data: new Uint8Array(0) } } });
  }

  resize(window_size: TerminalSize): void {
    this.#control({ type: "TTY_INFO", tty_info: { window_size } });
  }

  close(): void {
    clearInterval(this.#heartbeat);
    this.#input.destroy();
  }

  #control(control: agent.ProcessIO_Control): void {
    this.#send({ type: "PROCESS_IO", process_io: { type: "CONTROL", control } });
  }

  #send(attach_container_input: agent.Call_AttachContainerInput, taken?: () => void): void {
    if (this.#input.destroyed) return;
    const call: agent.Call = { type: "ATTACH_CONTAINER_INPUT", attach_container_input };
    this.#input.write(encodeRecord(agent.Call.encode(call)), taken);
  }
}

/** It ignores the response to the input request, because the other two connections report the command's outcome. */
class OpenSession extends RemoteInput implements RemoteSession {
  readonly output: AsyncIterable<RemoteOutput>;
  readonly status: Promise<number | undefined>;
  readonly #response: IncomingMessage;

  constructor(endpoint: Endpoint, container_id: ContainerID, response: IncomingMessage) {
    const status = exitStatus(endpoint, container_id);
    super(endpoint, container_id);
    this.#response = response;
    this.output = outputOf(response);
    this.status = status;
    response.once("close", () => this.close());
  }

  override close(): void {
    super.close();
    this.#response.destroy();
  }
}

async function* outputOf(response: IncomingMessage): AsyncGenerator<RemoteOutput> {
  const records = new RecordDecoder();
  for await (const chunk of response) {
    const batch = records.push(chunk as Buffer);
    for (const record of batch.records) {
      const { type, data } = agent.ProcessIO.decode(record);
      if (type !== "DATA" || !data?.data) continue;
      yield { stream: data.type === "STDERR" ? "stderr" : "stdout", bytes: data.data };
    }
    if (batch.error) throw batch.error;
  }
}

/**
 * Waits for the command's exit status. The request is sent when the session starts, because an Apache Mesos agent forgets a
 * session as soon as its command has exited.
 */
async function exitStatus(endpoint: Endpoint, container_id: ContainerID): Promise<number | undefined> {
  const call: agent.Call = { type: "WAIT_NESTED_CONTAINER", wait_nested_container: { container_id } };
  try {
    const response = await responseTo(post(endpoint, { "Content-Type": protobuf, Accept: protobuf }, agent.Call.encode(call)));
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk as Buffer);
    if (response.statusCode !== 200) return undefined;
    const waitStatus = agent.Response.decode(Buffer.concat(chunks)).wait_nested_container?.exit_status;
    return waitStatus === undefined ? undefined : shellStatus(waitStatus);
  } catch {
    return undefined;
  }
}

/** Converts a wait(2) status to the exit status that a shell would report. */
function shellStatus(status: number): number {
  const signal = status & 0x7f;
  return signal === 0 ? (status >> 8) & 0xff : 128 + signal;
}

function post({ origin, authorization }: Endpoint, types: OutgoingHttpHeaders, body?: Uint8Array): ClientRequest {
  const url = new URL(`${origin}/api/v1`);
  const headers = { ...types, ...(authorization === undefined ? authorizationOf(url) : { Authorization: authorization }) };
  const sent = request({
    ...urlToHttpOptions(url),
    protocol: "http:",
    method: "POST",
    headers,
    timeout: connectTimeoutMs,
    ...nodeConnection(url, connectTimeoutMs),
  });
  // The timeout only covers connecting, because a session may be idle for hours.
  sent.setTimeout(connectTimeoutMs, () => sent.destroy(new Error(`connection timed out after ${connectTimeoutMs / 1000} s`)));
  sent.once("socket", (socket) => {
    if (socket.connecting) socket.once("connect", () => sent.setTimeout(0));
    else sent.setTimeout(0);
  });
  if (body) sent.end(body);
  else sent.flushHeaders();
  return sent;
}

export function responseTo(sent: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    sent.on("response", resolve);
    // Connecting to a name with several addresses fails with an aggregate error that has an empty message.
    sent.on("error", (error: NodeJS.ErrnoException) => reject(error.message === "" ? new Error(error.code) : error));
  });
}

export async function errorOf(response: IncomingMessage): Promise<SessionProblem> {
  let text = "";
  for await (const chunk of response) {
    text += String(chunk);
    if (text.length > maxErrorChars) break;
  }
  const status = response.statusCode ?? 0;
  return { kind: "refused", status, message: text.trim().slice(0, maxErrorChars) || `HTTP ${status}` };
}
