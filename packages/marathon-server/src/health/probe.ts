import { setMaxListeners } from "node:events";
import { getErrorText, httpGet, probeTcp, within } from "@mesolite/containers";
import type { ProbeEffect, ProbeResult } from "@mesolite/marathon";

/**
 * The maximum number of bytes that are kept of a check's response body. Apache Marathon has the same limit for readiness check
 * responses.
 */
const bodyBytes = 64 * 1024;

/**
 * Runs Marathon's own health and readiness checks. As in Apache Marathon, only the HTTP status decides the result, even if the
 * response body never completes.
 */
export class Probes {
  readonly #closing = new AbortController();

  constructor() {
    setMaxListeners(0, this.#closing.signal); // Remove the limit on listeners, because each running check adds one.
  }

  async run(probe: ProbeEffect): Promise<ProbeResult> {
    const { host, port, timeoutMs } = probe;
    const { signal } = this.#closing;
    if (probe.protocol !== "tcp") return get(probe, signal);
    const result = await probeTcp({ kind: "tcp", host, port }, timeoutMs, signal);
    return result.kind === "tcp" && result.connected
      ? { kind: "tcp" }
      : { kind: "failed", message: result.message ?? "no connection" };
  }

  close(): void {
    this.#closing.abort();
  }
}

async function get(
  { protocol, host, port, path = "/", timeoutMs, wantBody = false }: ProbeEffect,
  closing: AbortSignal,
): Promise<ProbeResult> {
  const url = `${protocol}://${host.includes(":") ? `[${host}]` : host}:${port}${path.startsWith("/") ? path : `/${path}`}`;
  const request = async (signal: AbortSignal): Promise<ProbeResult> => {
    try {
      const keepBytes = wantBody ? bodyBytes : 0;
      const { status, headers, body } = await httpGet(new URL(url), signal, { keepBytes, readToEnd: false });
      const contentType = headers["content-type"];
      return {
        kind: "http",
        status,
        ...(contentType === undefined ? {} : { contentType }),
        // In streaming mode, the decoder drops a multi-byte character that the size limit has cut in half.
        ...(wantBody && { body: new TextDecoder().decode(body, { stream: body.length >= bodyBytes }) }),
      };
    } catch (error) {
      return { kind: "failed", message: `GET ${url}: ${getErrorText(error, signal, timeoutMs)}` };
    }
  };
  return within(timeoutMs, request, closing);
}
