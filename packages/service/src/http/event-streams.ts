import type { Socket } from "node:net";
import { type EventStream, KeptConnections } from "@mesolite/net";
import { encodeRecord, type MessageCodec } from "@mesolite/wire";

interface Subscription {
  readonly stream: EventStream;
  readonly format: "json" | "protobuf";
  readonly callConnections: KeptConnections;
}

/** The open SUBSCRIBE streams of a v1 API, by stream id. */
export class EventStreams<Event> {
  readonly #codec: MessageCodec<Event>;
  readonly #streams = new Map<string, Subscription>();

  constructor(codec: MessageCodec<Event>) {
    this.#codec = codec;
  }

  add(streamId: string, format: "json" | "protobuf", stream: EventStream): void {
    this.#streams.set(streamId, { stream, format, callConnections: new KeptConnections() });
  }

  /**
   * Keeps `socket` open for as long as the event stream is open. The socket is the separate connection on which the stream's
   * client sends its calls. An unknown stream ID is ignored.
   */
  keepOpen(streamId: string, socket: Socket): void {
    this.#streams.get(streamId)?.callConnections.add(socket);
  }

  remove(streamId: string): void {
    this.#streams.get(streamId)?.callConnections.clear();
    this.#streams.delete(streamId);
  }

  send(streamId: string, event: Event): void {
    const open = this.#streams.get(streamId);
    if (!open) return;
    const record = open.format === "json" ? new TextEncoder().encode(this.#codec.toJsonText(event)) : this.#codec.encode(event);
    open.stream.send(encodeRecord(record));
  }

  close(streamId: string): void {
    this.#streams.get(streamId)?.stream.close();
  }

  closeAll(): void {
    for (const { stream } of this.#streams.values()) stream.close();
  }
}
