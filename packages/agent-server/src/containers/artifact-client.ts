import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { FetchOwner } from "@mesolite/base";
import type { ArtifactContent, ArtifactSource } from "@mesolite/containers";
import { displayUrl, openUrl, readResponseText } from "@mesolite/net";
import { largeChunks } from "@mesolite/service";

const root = "/v2/artifacts/";
/** Longer than Marathon waits for a replica that does not respond. */
const silenceMs = 12_000;
/** A download that made progress restarts the timeout, but only this often. */
const maxInterruptions = 5;

const rejections: Readonly<Record<number, string>> = {
  401: "Marathon rejected the agent's --marathon_credential",
  403: "access is denied. A task can fetch only the artifacts below the group of its own team",
  404: "the artifact store has no such file. Upload it with `mesolite artifact put`",
};

/** A failure that a retry does not fix. */
class FinalError extends Error {}

interface ArtifactClientOptions {
  readonly urls: () => readonly string[];
  readonly authorization: string | undefined;
  /** For how long failed requests are retried. It must cover an election. */
  readonly retryForMs: number;
  readonly retryDelayMs?: number;
}

/** Reads from Marathon's artifact store, through any Marathon that responds. */
export class ArtifactClient implements ArtifactSource {
  readonly #options: ArtifactClientOptions;
  /** The index of the URL that worked last. */
  #preferred = 0;

  constructor(options: ArtifactClientOptions) {
    this.#options = options;
  }

  normalize(uri: string): string {
    const prefix = this.#options
      .urls()
      .map((url) => rootAt(displayUrl(url)))
      .find((each) => uri.startsWith(each));
    return prefix === undefined ? uri : `artifact:///${uri.slice(prefix.length)}`;
  }

  async resolve(uri: string, { roles, principal, ...ids }: FetchOwner, signal: AbortSignal): Promise<ArtifactContent> {
    // The URI is untrusted, and the request has the agent's credential. It must not select another route or add parameters.
    const { pathname } = new URL(uri.replace(/^artifact:\/+/i, `http://store${root}`));
    if (!pathname.startsWith(root) || pathname === root) throw new Error("expected artifact:///PATH, with the path of a file");
    const query = new URLSearchParams({ ...ids, ...(principal !== undefined && { principal }) });
    for (const role of roles) query.append("role", role);
    return this.#request("HEAD", `${pathname.slice(root.length)}?${query}`, signal, async ({ headers }) => {
      const sha256 = /^"([0-9a-f]{64})"$/.exec(headers.etag ?? "")?.[1];
      if (sha256 === undefined) throw new FinalError("the leading Marathon runs an older release of Mesolite");
      return { sha256, sizeBytes: Number(headers["content-length"]) };
    });
  }

  download({ sha256 }: ArtifactContent, file: string, signal: AbortSignal): Promise<void> {
    return this.#request("GET", `.sha256/${sha256}`, signal, async (response) => {
      const cannotWrite = (error: Error): never => {
        throw new FinalError(`cannot write to the fetcher cache: ${error.message}`);
      };
      const handle = await open(file, "w", 0o600).catch(cannotWrite);
      const hash = createHash("sha256");
      try {
        for await (const chunk of largeChunks(response)) {
          hash.update(chunk);
          await handle.writeFile(chunk).catch(cannotWrite);
        }
      } finally {
        await handle.close();
      }
      if (hash.digest("hex") !== sha256) throw new Error("the content does not match its hash");
    });
  }

  async #request<T>(
    method: "HEAD" | "GET",
    target: string,
    signal: AbortSignal,
    read: (response: IncomingMessage) => Promise<T>,
  ): Promise<T> {
    const { urls, authorization, retryForMs, retryDelayMs = 500 } = this.#options;
    let sinceMs = performance.now();
    for (let index = this.#preferred, interruptions = 0; ; index++) {
      const url = urls()[index % urls().length] ?? "";
      let response: IncomingMessage | undefined;
      try {
        response = await openUrl(rootAt(url) + target, { method, authorization, signal, silenceMs, maxRedirects: 0 });
        response.on("error", () => {}); // A reader of the body still gets the error.
        if (response.statusCode !== 200) throw await errorOf(response);
        this.#preferred = index % urls().length;
        return await read(response);
      } catch (error) {
        if (error instanceof FinalError || signal.aborted) throw error;
        if (response?.statusCode === 200 && ++interruptions <= maxInterruptions) sinceMs = performance.now();
        if (performance.now() - sinceMs >= retryForMs)
          throw new Error(`the artifact store at ${displayUrl(url)} is unavailable: ${(error as Error).message}`, {
            cause: error,
          });
      } finally {
        response?.destroy();
      }
      await sleep(retryDelayMs, undefined, { signal });
    }
  }
}

function rootAt(url: string): string {
  return url.replace(/\/$/, "") + root;
}

async function errorOf(response: IncomingMessage): Promise<Error> {
  const { statusCode = 0 } = response;
  const sent = await readResponseText(response, 2 ** 16)
    .then((text) => (JSON.parse(text) as { message?: string }).message)
    .catch(() => undefined);
  const message = sent ?? rejections[statusCode] ?? `Marathon responded with status ${statusCode}`;
  return statusCode >= 500 || statusCode === 429 ? new Error(message) : new FinalError(message);
}
