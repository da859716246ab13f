import { MarathonClient, type Transport } from "@mesolite/client";
import { clientOptions, untilCancelled } from "../shared/http.ts";

/** The client's timer covers the whole upload. */
const uploadTimeoutMs = 24 * 3_600_000;

/** The browser streams the file from disk. */
export function uploadFile(path: string, file: File): Promise<unknown> {
  const transport: Transport = async ({ url, headers, signal }) => {
    const response = await fetch(url, { method: "PUT", headers, body: file, signal: untilCancelled(signal) });
    async function* body(): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(await response.arrayBuffer());
    }
    return { status: response.status, headers: {}, body: body() };
  };
  const client = new MarathonClient({ ...clientOptions(".."), timeoutMs: uploadTimeoutMs, transport });
  return client.write("PUT", path, { headers: { "Content-Type": "application/octet-stream" } });
}
