import { createSocket } from "node:dgram";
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
  readonly #sourceFor: ((host: string) => string | undefined) | undefined;

  /** @param sourceFor returns the address from which a container on the cluster network accepts checks */
  constructor(sourceFor?: (host: string) => string | undefined) {
    this.#sourceFor = sourceFor;
    setMaxListeners(0, this.#closing.signal); // Remove the limit on listeners, because each running check adds one.
  }

  async run(probe: ProbeEffect): Promise<ProbeResult> {
    if (!probe.isOnNetwork) return this.#send(probe, undefined);
    const source = this.#sourceFor?.(probe.host);
    if (source !== undefined) {
      const result = await this.#send(probe, source);
      if (result.kind !== "failed" || (await isOwnAddress(source))) return result;
    }
    return probe.fallback ? this.#send({ ...probe, ...probe.fallback }, undefined) : notOnNetwork;
  }

  async #send(probe: ProbeEffect, localAddress: string | undefined): Promise<ProbeResult> {
    const { host, port, timeoutMs } = probe;
    const { signal } = this.#closing;
    if (probe.protocol !== "tcp") return get(probe, signal, localAddress);
    const result = await probeTcp({ kind: "tcp", host, port }, timeoutMs, signal, localAddress);
    return result.kind === "tcp" && result.connected
      ? { kind: "tcp" }
      : { kind: "failed", message: result.message ?? "no connection" };
  }

  close(): void {
    this.#closing.abort();
  }
}

const notOnNetwork: ProbeResult = {
  kind: "failed",
  isLocal: true,
  message: 'the machine of the leading Marathon is not on the cluster network; see "mesolite cluster status"',
};

/** After a reboot, the address is missing until the DNS server has set up the bridge. */
function isOwnAddress(address: string): Promise<boolean> {
  const socket = createSocket("udp4");
  return new Promise<boolean>((resolve) => {
    socket.once("error", () => resolve(false)).bind(0, address, () => resolve(true));
  }).finally(() => socket.close());
}

async function get(
  { protocol, host, port, path = "/", timeoutMs, wantBody = false }: ProbeEffect,
  closing: AbortSignal,
  localAddress: string | undefined,
): Promise<ProbeResult> {
  const url = `${protocol}://${host.includes(":") ? `[${host}]` : host}:${port}${path.startsWith("/") ? path : `/${path}`}`;
  const request = async (signal: AbortSignal): Promise<ProbeResult> => {
    try {
      const keepBytes = wantBody ? bodyBytes : 0;
      const { status, headers, body } = await httpGet(new URL(url), signal, { keepBytes, readToEnd: false, localAddress });
      const contentType = headers["content-type"];
      return {
        kind: "http",
        status,
        ...(contentType === undefined ? {} : { contentType }),
        // In streaming mode, the decoder drops a multi-byte character that the size limit has cut in half.
        ...(wantBody && { body: new TextDecoder().decode(body, { stream: body.length >= bodyBytes }) }),
      };
    } catch (error) {
      return { kind: "failed", message: `GET ${url.split("?")[0]}: ${getErrorText(error, signal, timeoutMs)}` };
    }
  };
  return within(timeoutMs, request, closing);
}
