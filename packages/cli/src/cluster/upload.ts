import type { Readable } from "node:stream";
import { MarathonClient, type Connection, type Transport } from "@mesolite/client";
import { openUrl } from "@mesolite/net";
import { serverGroupOf } from "./server-group.ts";

const pingIntervalMs = 5_000;
const pingTimeoutMs = 20_000;
/** The client's own timer covers the whole transfer. */
export const transferTimeoutMs = 24 * 3_600_000;

/** Sends a stream to Marathon. @param openBody is called for each attempt @throws ClientError */
export async function uploadStream(
  marathon: string,
  path: string,
  openBody: () => Readable,
  request: Parameters<Connection["open"]>[2],
): Promise<void> {
  const transport: Transport = async ({ url, method, headers, signal }) => {
    const body = openBody();
    // Marathon sends nothing while it stores the content, so only another request shows whether its machine is still there.
    const gone = new AbortController();
    signal.addEventListener("abort", () => gone.abort());
    const ping = { method: "OPTIONS", silenceMs: pingTimeoutMs, signal } as const;
    const timer = setInterval(
      () =>
        void openUrl(new URL("/ping", url).href, ping).then(
          (pong) => pong.on("error", () => {}).destroy(),
          () => gone.abort(),
        ),
      pingIntervalMs,
    );
    try {
      const options = { method, headers, body, silenceMs: transferTimeoutMs, maxRedirects: 0, reusesRecent: true };
      const response = await openUrl(url, { ...options, signal: gone.signal });
      return { status: response.statusCode ?? 0, headers: {}, body: response.on("error", () => {}) };
    } finally {
      clearInterval(timer);
    }
  };
  const client = new MarathonClient({
    url: marathon,
    timeoutMs: transferTimeoutMs,
    transport,
    locator: serverGroupOf("marathon", marathon),
  });
  const { body } = await client.connection.open("PUT", path, request);
  for await (const _ of body);
}
