/**
 * Runs a command in a container of any Mesos agent and talks to it: the agent's operator API, as far as that takes. One connection
 * brings the output, one takes the input, and one waits for the end.
 */
import { type IncomingMessage, type OutgoingHttpHeaders, type ClientRequest, request } from "node:http";
import { urlToHttpOptions } from "node:url";
import { err, ok, type Result, type TerminalSize } from "@mesolite/base";
import { recordType } from "@mesolite/http-api";
import { loginOf } from "../http/open-url.ts";
import { nodeConnection } from "../tls/client-connections.ts";
import { agent, type CommandInfo, type ContainerID, encodeRecord, RecordDecoder } from "@mesolite/wire";

export interface RemoteCommand {
  readonly command: CommandInfo;
  /** On a terminal of this size. */
  readonly terminal?: TerminalSize | undefined;
  /** The `Authorization` header of all that is asked of the agent. */
  readonly authorization?: string | undefined;
}

export interface RemoteOutput {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Uint8Array;
}

export interface RemoteSession {
  /** @throws a sentence when the connection breaks */
  readonly output: AsyncIterable<RemoteOutput>;
  /** Resolves when there is room for more. */
  write(bytes: Uint8Array): Promise<void>;
  endInput(): void;
  resize(size: TerminalSize): void;
  /** As a shell tells it: 128 + the signal that ended the command. Undefined: nobody knows. */
  readonly status: Promise<number | undefined>;
  /** Ends the command, if it runs. */
  close(): void;
}

export type SessionProblem =
  | { readonly kind: "unreachable"; readonly message: string }
  | { readonly kind: "refused"; readonly status: number; readonly message: string };

interface Door {
  readonly origin: string;
  readonly authorization: string | undefined;
}

const protobuf = "application/x-protobuf";
const connectTimeoutMs = 10_000;
/** Signs of life on the way in, as the original's clients send them: between are proxies that close what is silent. */
const heartbeatMs = 30_000;
/** Of the text of a refusal. */
const keptChars = 1_000;

/**
 * @param origin `http://host:port`; a login may stand before the host, as in `openUrl`
 * @param id of the session: one that the agent has not had
 * @param place the container to run in
 */
export async function openRemoteSession(
  origin: string,
  id: string,
  place: ContainerID,
  { command, terminal, authorization }: RemoteCommand,
): Promise<Result<RemoteSession, SessionProblem>> {
  const door: Door = { origin, authorization };
  const container_id: ContainerID = { value: id, parent: place };
  const container = terminal && ({ type: "MESOS", tty_info: { window_size: terminal } } as const);
  const launch: agent.Call = {
    type: "LAUNCH_NESTED_CONTAINER_SESSION",
    launch_nested_container_session: { container_id, command, container },
  };
  try {
    const accept = { "Content-Type": protobuf, Accept: recordType, "Message-Accept": protobuf };
    const output = await answerTo(post(door, accept, agent.Call.encode(launch)));
    if (output.statusCode !== 200) return err(await refusalOf(output));
    return ok(new OpenSession(door, container_id, output));
  } catch (error) {
    return err({ kind: "unreachable", message: (error as Error).message });
  }
}

class OpenSession implements RemoteSession {
  readonly output: AsyncIterable<RemoteOutput>;
  readonly status: Promise<number | undefined>;
  readonly #answer: IncomingMessage;
  readonly #input: ClientRequest;
  readonly #beat: NodeJS.Timeout;

  constructor(door: Door, container_id: ContainerID, answer: IncomingMessage) {
    this.#answer = answer;
    this.output = outputOf(answer);
    this.status = exitStatus(door, container_id);
    const types = { "Content-Type": recordType, "Message-Content-Type": protobuf, Accept: protobuf };
    this.#input = post(door, types);
    // The agent answers when it takes no more; what has become of the command is told by the others.
    this.#input.on("error", () => undefined).on("response", (taken) => taken.resume());
    this.#send({ type: "CONTAINER_ID", container_id });
    const heartbeat = { interval: { nanoseconds: heartbeatMs * 1e6 } };
    this.#beat = setInterval(() => this.#control({ type: "HEARTBEAT", heartbeat }), heartbeatMs).unref();
    answer.once("close", () => this.close());
  }

  async write(data: Uint8Array): Promise<void> {
    const input = this.#input;
    if (data.length === 0 || input.destroyed) return; // Nothing means the end.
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
    clearInterval(this.#beat);
    this.#input.destroy();
    this.#answer.destroy();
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

async function* outputOf(answer: IncomingMessage): AsyncGenerator<RemoteOutput> {
  const records = new RecordDecoder();
  for await (const chunk of answer) {
    const batch = records.push(chunk as Buffer);
    for (const record of batch.records) {
      const { type, data } = agent.ProcessIO.decode(record);
      if (type !== "DATA" || !data?.data) continue;
      yield { stream: data.type === "STDERR" ? "stderr" : "stdout", bytes: data.data };
    }
    if (batch.error) throw batch.error;
  }
}

/** Asked for at the start: an agent of the original forgets a session when it has ended. */
async function exitStatus(door: Door, container_id: ContainerID): Promise<number | undefined> {
  const call: agent.Call = { type: "WAIT_NESTED_CONTAINER", wait_nested_container: { container_id } };
  try {
    const answer = await answerTo(post(door, { "Content-Type": protobuf, Accept: protobuf }, agent.Call.encode(call)));
    const chunks: Buffer[] = [];
    for await (const chunk of answer) chunks.push(chunk as Buffer);
    if (answer.statusCode !== 200) return undefined;
    const told = agent.Response.decode(Buffer.concat(chunks)).wait_nested_container?.exit_status;
    return told === undefined ? undefined : shellStatus(told);
  } catch {
    return undefined;
  }
}

/** From the form of wait(2). */
function shellStatus(status: number): number {
  const signal = status & 0x7f;
  return signal === 0 ? (status >> 8) & 0xff : 128 + signal;
}

function post({ origin, authorization }: Door, types: OutgoingHttpHeaders, body?: Uint8Array): ClientRequest {
  const url = new URL(`${origin}/api/v1`);
  const headers = { ...types, ...(authorization === undefined ? loginOf(url) : { Authorization: authorization }) };
  const sent = request({
    ...urlToHttpOptions(url),
    protocol: "http:",
    method: "POST",
    headers,
    ...nodeConnection(url, connectTimeoutMs),
  });
  // Only until it is connected: a session may be silent for hours.
  sent.setTimeout(connectTimeoutMs, () => sent.destroy(new Error(`connection timed out after ${connectTimeoutMs / 1000} s`)));
  sent.once("socket", (socket) => {
    if (socket.connecting) socket.once("connect", () => sent.setTimeout(0));
    else sent.setTimeout(0);
  });
  if (body) sent.end(body);
  else sent.flushHeaders();
  return sent;
}

function answerTo(sent: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    sent.on("response", resolve);
    // A name with several addresses fails with an error for each, and no words of its own.
    sent.on("error", (error: NodeJS.ErrnoException) => reject(error.message === "" ? new Error(error.code) : error));
  });
}

async function refusalOf(answer: IncomingMessage): Promise<SessionProblem> {
  let text = "";
  for await (const chunk of answer) {
    text += String(chunk);
    if (text.length > keptChars) break;
  }
  const status = answer.statusCode ?? 0;
  return { kind: "refused", status, message: text.trim().slice(0, keptChars) || `HTTP ${status}` };
}
