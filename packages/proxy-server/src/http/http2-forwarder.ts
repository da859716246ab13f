/** Forwards a request to an instance that speaks HTTP/2, such as a gRPC server. */
import { type ClientHttp2Stream, constants } from "node:http2";
import { errorMessage } from "@mesolite/base/error-message";
import { type BackendStream, openStream, takeStream } from "../backends/http2-pool.ts";
import { invalidValueCharacter, type ResponseHead, token } from "../backends/response-parser.ts";
import type { Connector } from "../dialer.ts";
import type { Instance } from "../routing/balancer.ts";
import { Forwarder, idempotentMethods } from "./forwarder.ts";
import { headerList, http2Headers } from "./header-forms.ts";
import { headerValue, instanceTarget, responseHeaders } from "./headers.ts";

const streams: Connector<BackendStream> = { take: takeStream, open: openStream };

/** Interim responses have no flow control. */
const maxEarlyHints = 4;

export class Http2Forwarder extends Forwarder<BackendStream> {
  #trailers: string[] | undefined;
  #expectedBytes: number | undefined;
  #earlyHints = 0;

  get connector(): Connector<BackendStream> {
    return streams;
  }

  protected get stream(): ClientHttp2Stream | undefined {
    return this.link?.stream;
  }

  protected connect(): void {
    this.replay = []; // A refused stream was not processed, so every method may have to be sent again.
    this.dialer.dial("any");
  }

  onConnected(link: BackendStream, { claim: { rule } }: Instance): void {
    const { request } = this.owner;
    const { headers, target } = this.parsed;
    const { host, url, lines } = instanceTarget(request, headers, target, rule);
    const fields = http2Headers(headerList(lines), {
      ":method": request.method,
      ":scheme": rule.protocol === "h2" ? "https" : "http",
      ":authority": host || link.backend.address,
      ":path": url,
      te: "trailers",
    });
    if (headers.contentLength !== undefined) fields["content-length"] = headers.contentLength;
    const hasBody = headers.isChunked || Boolean(headers.contentLength);
    this.link = link;
    try {
      this.#listen(link, link.request(fields, !hasBody));
    } catch (error) {
      return this.failWith("bad_request", errorMessage(error));
    }
    if (hasBody) this.sendBody();
  }

  protected sendChunk(chunk: Buffer): boolean {
    const { stream } = this;
    return !stream?.writable || stream.write(chunk);
  }

  protected sendEnd(): void {
    if (this.stream?.writable) this.stream.end();
  }

  #listen(link: BackendStream, stream: ClientHttp2Stream): void {
    const { owner } = this;
    let error: string | undefined;
    stream.on("error", ({ message }) => (error = message));
    stream.on("headers", (_fields: unknown, _flags: number, raw: string[] = []) => {
      if (this.link !== link) return;
      const head = headOf(raw);
      if (head.status === 100) this.onContinue();
      else if (head.status === 103 && this.#earlyHints++ < maxEarlyHints) this.onEarlyHints(head);
    });
    stream.on("response", (_fields: unknown, flags: number, raw: string[] = []) => {
      link.backend.reads++;
      if (this.link === link) this.#onResponse(link, stream, headOf(raw), (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0);
    });
    stream.on("trailers", (_fields: unknown, _flags: number, raw: string[] = []) => {
      this.#trailers = responseHeaders(headOf(raw));
    });
    stream.on("drain", () => this.onBackendDrain());
    stream.on("close", () => {
      if (this.link !== link) return;
      if (stream.rstCode !== constants.NGHTTP2_REFUSED_STREAM && !idempotentMethods.has(owner.request.method))
        this.replay = undefined;
      if (this.prepareResend(error)) this.dialer.dial("any");
    });
  }

  #onResponse(link: BackendStream, stream: ClientHttp2Stream, head: ResponseHead, isLast: boolean): void {
    const { owner } = this;
    if (!(head.status >= 200)) return this.failWith("invalid_response", "invalid status");
    const hasBody = !isLast && owner.request.method !== "HEAD" && head.status !== 204 && head.status !== 304;
    this.replay = undefined;
    this.#expectedBytes = head.contentLength;
    owner.onProgress();
    // HTTP/1.1 has trailers only in a response without a length.
    const omitsLength = hasBody && head.contentLength !== undefined && headerValue(head.headers, "trailer") !== undefined;
    this.startResponse(omitsLength ? { ...head, contentLength: undefined } : head, hasBody ? "trailers" : "headers");
    if (!hasBody) return this.#finish();
    owner.response.flush();
    stream.on("data", (chunk: Buffer) => {
      if (this.link !== link) return;
      link.backend.reads++;
      owner.traffic.bytesOut += chunk.length;
      owner.onProgress();
      this.writeResponse(chunk);
    });
    stream.on("end", () => {
      if (this.link !== link) return;
      // Node.js also ends a stream that was reset.
      const { bytesOut } = owner.traffic;
      if ((this.#trailers || !stream.rstCode) && (this.#expectedBytes ?? bytesOut) === bytesOut) this.#finish();
      else this.failWith("instance_closed", `reset with code ${stream.rstCode}`);
    });
  }

  #finish(): void {
    this.stop();
    this.writer.end(undefined, this.#trailers);
  }
}

/** nghttp2 has checked the status and the length, and rejected the headers of HTTP/1.1 connections. */
function headOf(raw: readonly string[]): ResponseHead {
  const headers: string[] = [];
  let status = 0;
  let contentLength: number | undefined;
  for (let i = 0; i < raw.length; i += 2) {
    const [name, value] = [raw[i]!, raw[i + 1]!];
    if (name === ":status") status = Number(value);
    else if (name === "content-length") contentLength = Number(value);
    else if (token.test(name) && !invalidValueCharacter.test(value)) headers.push(name, value);
  }
  return { status, headers, contentLength, connectionOptions: [] };
}
