/** Output and input of containers over HTTP: streams of records. */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { ContainerInput, type InputStep, type StreamFormat } from "@mesolite/agent";
import type { NestedContainers, SessionOutput, Typing } from "@mesolite/containers";
import type { ContentFormat, HttpReply } from "@mesolite/http-api";
import { allowEndlessBody, type Answer, type HttpRequest, textAnswer, writeChunks } from "@mesolite/net";
import { toAnswer } from "@mesolite/service";
import { agent, encodeRecord, encodeUtf8 } from "@mesolite/wire";

type Message = agent.ProcessIO;

function recordOf(message: Message, format: ContentFormat): Uint8Array {
  return encodeRecord(format === "json" ? encodeUtf8(agent.ProcessIO.toJsonText(message)) : agent.ProcessIO.encode(message));
}

function dataMessage({ stream, bytes }: SessionOutput): Message {
  return { type: "DATA", data: { type: stream === "stdout" ? "STDOUT" : "STDERR", data: bytes } };
}

/**
 * Answers with what comes, as fast as the client takes it: what it leaves waits where it is made.
 * @param left called when the client is gone before the end
 */
export async function sendOutput(
  response: ServerResponse,
  { headers, messages }: StreamFormat,
  output: AsyncIterable<SessionOutput>,
  heartbeatMs: number,
  left: () => void,
): Promise<void> {
  response.writeHead(200, headers);
  response.flushHeaders();
  const closed = once(response, "close");
  void closed.then(() => {
    if (!response.writableFinished) left();
  });
  if (response.destroyed) left();
  const interval = { nanoseconds: heartbeatMs * 1e6 };
  const beat = recordOf({ type: "CONTROL", control: { type: "HEARTBEAT", heartbeat: { interval } } }, messages);
  let isFree = true;
  const beating = setInterval(() => {
    if (isFree) writeChunks(response, [beat]);
  }, heartbeatMs);
  try {
    for await (const piece of output) {
      if (response.destroyed) break;
      const taken = new Promise<void>((resolve) => {
        isFree = writeChunks(response, [recordOf(dataMessage(piece), messages)], () => resolve());
      });
      if (!isFree) await Promise.race([taken, closed]);
      isFree = true;
    }
    response.end();
  } catch {
    response.destroy(); // So that the client sees that this is not all.
  } finally {
    clearInterval(beating);
  }
}

/**
 * ATTACH_CONTAINER_INPUT: answered when the client has said all, or when nobody listens any more.
 * @param refusalFor why the client may not type there
 */
export async function takeInput(
  request: HttpRequest,
  format: ContentFormat,
  nested: NestedContainers,
  refusalFor: (containerId: string) => HttpReply | undefined,
): Promise<Answer> {
  const input = new ContainerInput(format);
  const pieces = new Pieces(request.raw);
  let typing: Typing | undefined;
  try {
    for (let piece = await pieces.next(); piece !== "end"; piece = await pieces.next()) {
      if (piece === "over") return lastAnswer({ status: 200 });
      const { steps, problem } = input.push(piece);
      for (const step of steps) {
        if (step.kind !== "attach") {
          if (typing) await perform(step, typing);
          continue;
        }
        const refusal = refusalFor(step.containerId);
        if (refusal) return lastAnswer(toAnswer(refusal));
        const found = await nested.type(step.containerId);
        if (!found) return lastAnswer(textAnswer(404, `Container ${step.containerId} cannot be found, or does not accept input`));
        if (found === "taken") return lastAnswer(textAnswer(409, "Another client is attached to the input of this container"));
        typing = found;
        allowEndlessBody(request.raw);
        void found.ended.then(() => pieces.end());
      }
      if (problem) return lastAnswer(toAnswer(problem));
    }
    const problem = input.end();
    return problem ? toAnswer(problem) : { status: 200 };
  } finally {
    typing?.release();
  }
}

/** A request's body as it comes, until its end or until `end` is called. */
class Pieces {
  readonly #chunks: AsyncIterator<Buffer>;
  #isOver = false;
  /** One for all waits: a race with a promise that lives as long as the stream would keep something for every piece. */
  #wake: (piece: "over") => void = () => {};

  constructor(body: IncomingMessage) {
    this.#chunks = body.iterator({ destroyOnReturn: false });
  }

  next(): Promise<Buffer | "end" | "over"> {
    if (this.#isOver) return Promise.resolve("over");
    return new Promise((resolve) => {
      this.#wake = resolve;
      // A client that breaks off has said all that it will.
      this.#chunks.next().then(
        ({ done, value }) => resolve(done ? "end" : value),
        () => resolve("end"),
      );
    });
  }

  end(): void {
    this.#isOver = true;
    this.#wake("over");
  }
}

async function perform(step: Exclude<InputStep, { kind: "attach" }>, typing: Typing): Promise<void> {
  switch (step.kind) {
    case "typed":
      return typing.write(step.bytes);
    case "ended":
      return typing.endInput();
    case "resized":
      return typing.resize(step.size);
  }
}

/** The client may go on sending: its connection can't be used for another request. */
function lastAnswer(answer: Answer): Answer {
  return { ...answer, headers: { ...answer.headers, Connection: "close" } };
}
