import { setImmediate } from "node:timers/promises";
import { type HttpResponse, Slices } from "@mesolite/net";

/**
 * The maximum number of bytes that are buffered for one response, enough for about 20,000 jobs without their history. A longer
 * response is sent with chunked encoding.
 */
const maxBufferedBytes = 16 * 2 ** 20;

export function isMetronomePath(path: string): boolean {
  return /^\/+(?:v0|v1|info|leader)(?:\/|$)/.test(path);
}

/**
 * Returns a response that is sent as Metronome sends it: uncompressed and with a Content-Length. Some Metronome clients do not
 * read the body unless that header is present, and Go's HTTP client removes the header from compressed responses. A long body is
 * buffered in slices, so that other work can run in between.
 */
export async function withContentLength(response: HttpResponse, maxBytes = maxBufferedBytes): Promise<HttpResponse> {
  const { body } = response;
  if (body === undefined || typeof body === "string" || body instanceof Uint8Array) return { ...response, isUncompressed: true };
  const slices = new Slices(body);
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for (let part = nextBytes(slices); part; part = nextBytes(slices)) {
    parts.push(part);
    bytes += part.length;
    if (bytes > maxBytes) return { ...response, body: resumed(parts, slices) };
    await setImmediate();
  }
  return { ...response, body: Buffer.concat(parts), isUncompressed: true };
}

function nextBytes(slices: Slices): Uint8Array | undefined {
  const slice = slices.next();
  return slice === undefined ? undefined : Buffer.from(slice === "pause" ? "" : slice);
}

function* resumed(buffered: Uint8Array[], slices: Slices): Generator<Uint8Array> {
  try {
    yield* buffered.splice(0);
    for (let part = nextBytes(slices); part; part = nextBytes(slices)) yield part;
  } finally {
    slices.stop();
  }
}
