/**
 * Sizes the flow-control windows of HTTP/2 clients. An upload's top speed is its window divided by the round trip, but the proxy must
 * buffer a whole window if the instance stops reading. Node.js does not hold back the window of a connection, so the limits are here.
 */
import type { ServerHttp2Session, ServerHttp2Stream } from "node:http2";

export const maxWindowBytes = 2 * 2 ** 20;
const minWindowBytes = 2 ** 16;
/** The uploads of one connection share this. */
export const connectionWindowBytes = 8 * 2 ** 20;
/** With more buffered bytes in total, all uploads get the minimum window. */
const pressureBytes = 32 * 2 ** 20;
/** A client can ignore a smaller window. Beyond this total, the largest buffers of the connections that hold the most are dropped. */
export const maxBufferedBytes = 128 * 2 ** 20;
const reviewIntervalMs = 100;

interface Uploads {
  readonly streams: ServerHttp2Stream[];
  windowBytes: number;
  bufferedBytes: number;
}

export class UploadWindows {
  readonly #sessions = new Map<ServerHttp2Session, Uploads>();
  #timer: NodeJS.Timeout | undefined;

  add(session: ServerHttp2Session, stream: ServerHttp2Stream): void {
    const uploads = this.#sessions.get(session);
    if (uploads) uploads.streams.push(stream);
    else this.#sessions.set(session, { streams: [stream], windowBytes: maxWindowBytes, bufferedBytes: 0 });
    this.#timer ??= setInterval(() => this.#review(), reviewIntervalMs).unref();
  }

  remove(session: ServerHttp2Session, stream: ServerHttp2Stream): void {
    const streams = this.#sessions.get(session)?.streams;
    streams?.splice(streams.indexOf(stream), 1);
  }

  #review(): void {
    let totalBytes = 0;
    for (const uploads of this.#sessions.values())
      totalBytes += uploads.bufferedBytes = uploads.streams.reduce((sum, stream) => sum + stream.readableLength, 0);
    if (totalBytes > maxBufferedBytes) this.#drop(totalBytes - maxBufferedBytes);
    for (const [session, uploads] of this.#sessions) {
      const count = uploads.streams.length;
      const share = totalBytes > pressureBytes && count > 0 ? 0 : 2 ** Math.floor(Math.log2(connectionWindowBytes / count));
      const windowBytes = Math.max(Math.min(share, maxWindowBytes), minWindowBytes);
      if (windowBytes !== uploads.windowBytes && !session.destroyed && !session.pendingSettingsAck)
        session.settings({ initialWindowSize: (uploads.windowBytes = windowBytes) });
      if (session.destroyed || (count === 0 && uploads.windowBytes === maxWindowBytes)) this.#sessions.delete(session);
    }
    if (this.#sessions.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #drop(bytes: number): void {
    for (const { streams } of [...this.#sessions.values()].toSorted((a, b) => b.bufferedBytes - a.bufferedBytes))
      for (const stream of streams.toSorted((a, b) => b.readableLength - a.readableLength)) {
        if (bytes <= 0) return;
        if (stream.readableLength <= 3 * minWindowBytes) break;
        bytes -= stream.readableLength;
        stream.destroy(new Error("Too many uploads are buffered"));
      }
  }
}
