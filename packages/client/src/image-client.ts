import type { ImageList, ImagePush, StoredImage } from "@mesolite/api";
import { type CallOptions, type Connection, encodeSegment } from "./connection.ts";

/** The limit of one request. */
const maxPaths = 1_000;

/** Marathon's stored images and blobs. With Apache Marathon, every method fails with the code `routeNotFound`. */
export class ImageClient {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Returns the blobs that must be uploaded. Marathon keeps the others long enough for the caller to deploy them. */
  async missingBlobs(paths: readonly string[], { signal }: CallOptions = {}): Promise<readonly string[]> {
    const missing: string[] = [];
    for (let at = 0; at < paths.length; at += maxPaths) {
      const options = { signal, body: { paths: paths.slice(at, at + maxPaths) }, isReadOnly: true };
      missing.push(
        ...(await this.#connection.request<{ paths: string[] }>("POST", "/v2/artifacts::missing", options)).body.paths,
      );
    }
    return missing;
  }

  /** `name` is `GROUP` or `GROUP/NAME`. */
  list({ name, signal }: CallOptions & { readonly name?: string | undefined } = {}): Promise<ImageList> {
    return this.#connection.get("/v2/images", { signal, query: { name } });
  }

  /** The request is idempotent, so it is repeated on another server like a read. @param image `GROUP/NAME:TAG` */
  async put(image: string, body: ImagePush, { signal }: CallOptions = {}): Promise<StoredImage> {
    return (await this.#connection.request<StoredImage>("PUT", routeOf(image), { signal, body, isReadOnly: true })).body;
  }

  /** @param image `GROUP/NAME:TAG` or `GROUP/NAME@sha256:ID`. With `force`, it is removed even if a rollback would need it. */
  async remove(image: string, { force, signal }: CallOptions & { readonly force?: boolean | undefined } = {}): Promise<void> {
    await this.#connection.request("DELETE", routeOf(image), { signal, query: { force } });
  }
}

function routeOf(image: string): string {
  return `/v2/images/${image.split("/").map(encodeSegment).join("/")}`;
}
