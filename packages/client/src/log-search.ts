import type { LogQuery, LogRecord } from "@mesolite/api";
import { ClientError } from "./client-error.ts";
import type { CallOptions, Connection } from "./connection.ts";

/** A record has at most a megabyte of text, which JSON can enlarge sixfold. */
const maxRecordChars = 8 * 2 ** 20;

/** Yields the records of a search on Marathon or on an agent. @throws ClientError, also if the response is cut short */
export async function* searchLogs(
  connection: Connection,
  path: string,
  { signal, ...query }: LogQuery & CallOptions & { readonly framework_id?: string },
): AsyncGenerator<LogRecord, undefined> {
  const { body, context } = await connection.open("GET", path, { query, signal });
  const decoder = new TextDecoder();
  let [rest, isComplete] = ["", false];
  for await (const chunk of body) {
    const texts = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = texts.pop() ?? "";
    if (rest.length > maxRecordChars || !texts.every((text) => text.startsWith("{"))) break;
    for (const record of texts.map((text) => JSON.parse(text) as LogRecord)) {
      if (record.error) throw new ClientError(record.error.code, record.error.message, context);
      isComplete = record.isLast === true;
      yield record;
    }
  }
  if (!isComplete) throw new ClientError("invalidResponse", `${context.server} did not finish the search`, context);
}
