/** Lets the steps of a command stay in sequence while their reads share one round trip. */
import type { Transport, TransportResponse } from "@mesolite/client";
import { nodeTransportWith } from "@mesolite/client/node";

/** A build or a prompt may come between a read and its use. */
const maxAgeMs = 2_000;

type Buffered = Omit<TransportResponse, "body"> & { readonly chunks: readonly Uint8Array[]; readonly atMs: number };

const send = nodeTransportWith(undefined, { reusesRecent: true });
/** By credentials and URL. */
const waiting = new Map<string, Promise<Buffered>[]>();

/** A process may run several commands. */
export function forgetReads(): void {
  waiting.clear();
}

/** Keeps each response for one later request of `commandTransport`. Equal requests are sent once. */
export function aheadTransport(): Transport {
  const sent = new Map<string, Promise<Buffered>>();
  return (request) => {
    const key = keyOf(request);
    const response = sent.get(key) ?? send(request).then(buffered);
    waiting.set(key, [...((sent.has(key) && waiting.get(key)) || []), response]);
    sent.set(key, response);
    return response.then(replayed);
  };
}

export const commandTransport: Transport = async (request) => {
  if (!request.isRepeatable) forgetReads();
  const early = request.method === "GET" ? waiting.get(keyOf(request))?.shift() : undefined;
  const found = early && (await early.catch(() => undefined));
  return found && found.status < 500 && performance.now() - found.atMs < maxAgeMs ? replayed(found) : send(request);
};

function keyOf({ url, headers }: Parameters<Transport>[0]): string {
  return `${headers["Authorization"]} ${url}`;
}

async function buffered({ body, ...head }: TransportResponse): Promise<Buffered> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of body) chunks.push(chunk);
  return { ...head, chunks, atMs: performance.now() };
}

function replayed({ status, headers, chunks }: Buffered): TransportResponse {
  async function* body(): AsyncGenerator<Uint8Array> {
    yield* chunks;
  }
  return { status, headers, body: body() };
}
