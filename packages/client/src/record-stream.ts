import { RecordDecoder } from "@mesolite/wire";
import { ClientError } from "./client-error.ts";
import type { OpenResponse } from "./connection.ts";
import { parseEvent, type StreamItem } from "./event-stream.ts";

/** Parses a RecordIO stream of JSON events. */
export async function* recordEvents<Event>(response: OpenResponse): AsyncGenerator<StreamItem<Event>> {
  const [decoder, text] = [new RecordDecoder(), new TextDecoder()];
  const { context, status } = response;
  for await (const chunk of response.body) {
    const { records, error } = decoder.push(chunk);
    for (const record of records) yield { kind: "event", event: parseEvent(text.decode(record), response) };
    if (error) throw new ClientError("invalidResponse", `${context.url}: ${error.message}`, { ...context, status });
  }
}
