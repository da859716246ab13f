import { type ArtifactList, artifactRoute } from "@mesolite/api";
import { MarathonClient, type Transport } from "@mesolite/client";
import { queryOptions } from "@tanstack/react-query";
import { clientOptions } from "../../shared/http.ts";
import { marathon } from "../client.ts";

/** No event reports changes to artifacts, so they are polled. */
const pollMs = 10_000;
/** The client's timer covers the whole upload. */
const uploadTimeoutMs = 24 * 3_600_000;

export const artifacts = queryOptions({
  queryKey: ["artifacts"],
  queryFn: async ({ signal }) => {
    const page = (after?: string): Promise<ArtifactList> =>
      marathon.connection.get("/v2/artifacts", { signal, query: { after } });
    let list = await page();
    while (list.next !== undefined) {
      const more = await page(list.next);
      list = { ...more, artifacts: list.artifacts.concat(more.artifacts) };
    }
    return list;
  },
  refetchInterval: pollMs,
});

/** The browser streams the file from disk. */
export function uploadArtifact(path: string, file: File): Promise<unknown> {
  const transport: Transport = async ({ url, headers, signal }) => {
    const response = await fetch(url, { method: "PUT", headers, body: file, signal });
    async function* body(): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(await response.arrayBuffer());
    }
    return { status: response.status, headers: {}, body: body() };
  };
  const client = new MarathonClient({ ...clientOptions(".."), timeoutMs: uploadTimeoutMs, transport });
  return client.write("PUT", artifactRoute(path), { headers: { "Content-Type": "application/octet-stream" } });
}

export const deleteArtifact = (path: string): Promise<unknown> => marathon.write("DELETE", artifactRoute(path));
