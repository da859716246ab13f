/**
 * Parses ATTACH_CONTAINER_INPUT, the only call with a streaming body. The first record names the container, and the rest carry
 * its input.
 */
import { err, ok, type Result, type TerminalSize } from "@mesolite/base";
import { badRequest, type ContentFormat, type HttpReply, textReply, wireReason } from "@mesolite/http-api";
import { agent, decodeUtf8, RecordDecoder } from "@mesolite/wire";

export type InputStep =
  | { readonly kind: "attach"; readonly containerId: string }
  | { readonly kind: "typed"; readonly bytes: Uint8Array }
  | { readonly kind: "ended" }
  | { readonly kind: "resized"; readonly size: TerminalSize };

export interface InputSteps {
  readonly steps: readonly InputStep[];
  /** Set if invalid data follows the parsed `steps`. The caller must then stop reading. */
  readonly problem?: HttpReply | undefined;
}

/** The size limit of one record. It is generous, because clients send either keystrokes or a file in chunks of a few KB. */
export const maxRecordBytes = 4 * 1024 * 1024;

export class ContainerInput {
  readonly #format: ContentFormat;
  readonly #records = new RecordDecoder(maxRecordBytes);
  #isAttached = false;

  constructor(format: ContentFormat) {
    this.#format = format;
  }

  push(chunk: Uint8Array): InputSteps {
    const { records, error } = this.#records.push(chunk);
    const steps: InputStep[] = [];
    for (const record of records) {
      const step = this.#stepOf(record);
      if (!step.ok) return { steps, problem: step.error };
      if (step.value) steps.push(step.value);
    }
    return { steps, problem: error && badRequest(error.message) };
  }

  /** Call at the end of the stream. Returns an error response if the stream ended prematurely. */
  end(): HttpReply | undefined {
    if (!this.#records.atBoundary) return badRequest("The stream ended in the middle of a record");
    return this.#isAttached ? undefined : badRequest("The stream ended before it specified a container");
  }

  /** @returns undefined for a heartbeat */
  #stepOf(record: Uint8Array): Result<InputStep | undefined, HttpReply> {
    const call = this.#decode(record);
    if (!call.ok) return call;
    const { type, attach_container_input: input } = call.value;
    if (type !== "ATTACH_CONTAINER_INPUT")
      return err(
        textReply(
          415,
          `Streaming requests are supported only for ATTACH_CONTAINER_INPUT, not for ${type ?? "a call without a type"}`,
        ),
      );
    if (!input) return invalid("attach_container_input");
    if (this.#isAttached) return processStep(input);
    if (input.type !== "CONTAINER_ID") return err(badRequest("Expecting 'attach_container_input.type' to be CONTAINER_ID"));
    if (!input.container_id) return invalid("attach_container_input.container_id");
    this.#isAttached = true;
    return ok({ kind: "attach", containerId: input.container_id.value });
  }

  #decode(record: Uint8Array): Result<agent.Call, HttpReply> {
    try {
      return ok(this.#format === "protobuf" ? agent.Call.decode(record) : agent.Call.fromJson(JSON.parse(decodeUtf8(record))));
    } catch (error) {
      const why = error instanceof SyntaxError ? `: ${error.message}` : wireReason(error);
      return err(badRequest(`Failed to parse a record into agent::Call${why}`));
    }
  }
}

function processStep({ type, process_io: io }: agent.Call_AttachContainerInput): Result<InputStep | undefined, HttpReply> {
  if (type !== "PROCESS_IO") return err(badRequest("Expecting 'attach_container_input.type' to be PROCESS_IO"));
  if (io?.type === "DATA") {
    if (io.data?.type !== "STDIN") return err(badRequest("Expecting 'process_io.data.type' to be STDIN"));
    const { data } = io.data;
    if (!data) return invalid("process_io.data.data");
    return ok(data.length === 0 ? { kind: "ended" } : { kind: "typed", bytes: data });
  }
  if (io?.type !== "CONTROL") return err(badRequest("Expecting 'process_io.type' to be DATA or CONTROL"));
  if (io.control?.type === "HEARTBEAT") return ok(undefined);
  if (io.control?.type !== "TTY_INFO") return err(badRequest("Expecting 'process_io.control.type' to be TTY_INFO or HEARTBEAT"));
  const size = io.control.tty_info?.window_size;
  return size ? ok({ kind: "resized", size }) : invalid("process_io.control.tty_info.window_size");
}

function invalid(member: string): Result<never, HttpReply> {
  return err(badRequest(`Failed to validate agent::Call: Expecting '${member}' to be present`));
}
