import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { PassThrough, Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { err, errorMessage, type FetchOwner, type ImageManifest, ok, storedImagePrefix, storedImageText } from "@mesolite/base";
import type { ArtifactContent, ArtifactSource, OnBytes } from "@mesolite/containers";
import { displayUrl, openUrl, readResponseText } from "@mesolite/net";
import { largeChunks } from "@mesolite/service";
import { machinePlatform } from "./machine-platform.ts";

const root = "/v2/artifacts/";
/** Longer than Marathon waits for a replica that does not respond. */
const silenceMs = 12_000;
/** Marathon responds to an upload when it has replicated the file. */
const uploadSilenceMs = 120_000;
/** An upload holds the result of work that may have taken days, so it outlasts the reboot of a master. */
const uploadRetries = { retryForMs: 900_000, retryDelayMs: 2_000 };
/** A download that made progress restarts the timeout, but only this often. */
const maxInterruptions = 5;

const rejections: Readonly<Record<number, string>> = {
  401: "Marathon rejected the agent's --marathon_credential",
  403: "access is denied. A task can fetch only the artifacts below the group of its own team",
  404: "the artifact store has no such file. Upload it with `mesolite artifact put`, or repeat the `mesolite apply` that uploaded it",
};

/** A failure that a retry does not fix. */
class FinalError extends Error {
  /** The error code of Marathon. */
  code: string | undefined;
  status: number | undefined;
}

interface ArtifactClientOptions {
  readonly urls: () => readonly string[];
  readonly authorization: (() => string) | undefined;
  /** For how long failed requests are retried. It must cover an election. */
  readonly retryForMs: number;
  readonly retryDelayMs?: number;
}

/** Reads from Marathon's artifact store, through any Marathon that responds. */
export class ArtifactClient implements ArtifactSource {
  readonly #options: ArtifactClientOptions;
  /** The index of the URL that worked last. */
  #preferred = 0;

  readonly images: NonNullable<ArtifactSource["images"]> = {
    manifest: async (name, owner, signal) => {
      const query = owner ? queryOf(owner) : new URLSearchParams();
      query.set("platform", machinePlatform);
      const target = `/v2/images/${storedImageText(name).slice(storedImagePrefix.length)}?${query}`;
      try {
        const text = await this.#request("GET", target, signal, (response) => readResponseText(response, 2 ** 20));
        return ok(JSON.parse(text) as ImageManifest);
      } catch (error) {
        const { code, message } = error as FinalError;
        if (code === "artifactNotFound" || code === "conflict") return err({ message, isRemoved: code === "artifactNotFound" });
        throw error;
      }
    },
    read: (content, signal) => {
      const output = new PassThrough();
      this.#copy(content, output, signal).catch((error: Error) => output.destroy(error));
      return output;
    },
  };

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

  async resolve(uri: string, owner: FetchOwner | undefined, signal: AbortSignal): Promise<ArtifactContent> {
    return this.#request("HEAD", targetOf(uri, owner), signal, async ({ headers }) => {
      const sha256 = /^"([0-9a-f]{64})"$/.exec(headers.etag ?? "")?.[1];
      if (sha256 === undefined) throw new FinalError("Marathon's response has no hash of the artifact");
      return { sha256, sizeBytes: Number(headers["content-length"]) };
    });
  }

  async has(uri: string, owner: FetchOwner, signal: AbortSignal): Promise<boolean> {
    try {
      return await this.#request("HEAD", targetOf(uri, owner), signal, async () => true);
    } catch (error) {
      if (error instanceof FinalError && error.status === 404) return false;
      throw error;
    }
  }

  async upload(uri: string, owner: FetchOwner, content: () => AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.#request("PUT", targetOf(uri, owner), signal, async () => {}, content);
  }

  download({ sha256, sizeBytes }: ArtifactContent, file: string, signal: AbortSignal, onBytes?: OnBytes): Promise<void> {
    return this.#request("GET", `${root}.sha256/${sha256}`, signal, async (response) => {
      const cannotWrite = (error: Error): never => {
        throw new FinalError(`cannot write to the fetcher cache: ${error.message}`);
      };
      const handle = await open(file, "w", 0o600).catch(cannotWrite);
      const hash = createHash("sha256");
      let bytes = 0;
      try {
        for await (const chunk of largeChunks(response)) {
          onBytes?.((bytes += chunk.length), sizeBytes);
          hash.update(chunk);
          await handle.writeFile(chunk).catch(cannotWrite);
        }
      } finally {
        await handle.close();
      }
      if (hash.digest("hex") !== sha256) throw new Error("the content does not match its hash");
    });
  }

  /** After an interruption, the bytes that the output already has are skipped. */
  async #copy({ sha256, sizeBytes }: ArtifactContent, output: PassThrough, signal: AbortSignal): Promise<void> {
    const hash = createHash("sha256");
    let sentBytes = 0;
    let resume = (): void => {};
    output.on("drain", () => resume()).on("close", () => resume());
    await this.#request("GET", `${root}.sha256/${sha256}`, signal, async (response) => {
      let offset = 0;
      for await (const chunk of response as AsyncIterable<Buffer>) {
        if (output.destroyed) throw new FinalError("the download was cancelled");
        const fresh = chunk.subarray(sentBytes - offset);
        offset += chunk.length;
        if (offset > sizeBytes) throw new FinalError("the content is larger than its record says");
        sentBytes += fresh.length;
        hash.update(fresh);
        if (fresh.length > 0 && !output.write(fresh)) await new Promise<void>((resolve) => (resume = resolve));
      }
    });
    if (hash.digest("hex") !== sha256) throw new Error("the content does not match its hash");
    output.end();
  }

  async #request<T>(
    method: "HEAD" | "GET" | "PUT",
    target: string,
    signal: AbortSignal,
    read: (response: IncomingMessage) => Promise<T>,
    content?: () => AsyncIterable<Uint8Array>,
  ): Promise<T> {
    const { urls, retryForMs, retryDelayMs = 500 } = content ? { ...this.#options, ...uploadRetries } : this.#options;
    let sinceMs = performance.now();
    for (let index = this.#preferred, interruptions = 0; ; index++) {
      const url = urls()[index % urls().length] ?? "";
      const authorization = this.#options.authorization?.();
      let response: IncomingMessage | undefined;
      const body = content && Readable.from(final(content()), { objectMode: false });
      const options = { method, body, authorization, signal, silenceMs: body ? uploadSilenceMs : silenceMs, maxRedirects: 0 };
      try {
        response = await openUrl(url.replace(/\/$/, "") + target, options);
        response.on("error", () => {}); // A reader of the body still gets the error.
        if (response.statusCode !== 200 && response.statusCode !== 201) throw await errorOf(response);
        this.#preferred = index % urls().length;
        return await read(response);
      } catch (error) {
        if (body?.errored instanceof FinalError) throw body.errored;
        if (error instanceof FinalError || signal.aborted) throw error;
        if (response?.statusCode === 200 && ++interruptions <= maxInterruptions) sinceMs = performance.now();
        if (performance.now() - sinceMs >= retryForMs)
          throw new Error(`the artifact store at ${displayUrl(url)} is unavailable: ${errorMessage(error)}`, {
            cause: error,
          });
      } finally {
        response?.destroy();
        body?.destroy();
      }
      await sleep(retryDelayMs, undefined, { signal });
    }
  }
}

/** The URI is untrusted, and the request has the agent's credential. It must not select another route or add parameters. */
function targetOf(uri: string, owner: FetchOwner | undefined): string {
  const { pathname } = new URL(uri.replace(/^artifact:\/+/i, `http://store${root}`));
  if (!pathname.startsWith(root) || pathname === root) throw new Error("expected artifact:///PATH, with the path of a file");
  return `${pathname}?${owner ? queryOf(owner) : ""}`;
}

function queryOf({ roles, principal, ...ids }: FetchOwner): URLSearchParams {
  const query = new URLSearchParams({ ...ids, ...(principal !== undefined && { principal }) });
  for (const role of roles) query.append("role", role);
  return query;
}

/** Marks the errors of the source, but not those of the connection, which a stream throws at the `yield`. */
async function* final(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  const next = (): Promise<IteratorResult<Uint8Array>> =>
    iterator.next().catch((error: unknown) => Promise.reject(new FinalError(errorMessage(error))));
  try {
    for (let step = await next(); !step.done; step = await next()) yield step.value;
  } finally {
    await iterator.return?.();
  }
}

function rootAt(url: string): string {
  return url.replace(/\/$/, "") + root;
}

async function errorOf(response: IncomingMessage): Promise<Error> {
  const { statusCode = 0 } = response;
  const sent = await readResponseText(response, 2 ** 16)
    .then((text) => JSON.parse(text) as { message?: string; code?: string } | null)
    .catch(() => undefined);
  const message = sent?.message ?? rejections[statusCode] ?? `Marathon responded with status ${statusCode}`;
  return (statusCode >= 500 && statusCode !== 507) || statusCode === 429
    ? new Error(message)
    : Object.assign(new FinalError(message), { code: sent?.code, status: statusCode });
}
