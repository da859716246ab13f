import type { FetchOwner, ImageManifest, Result, StoredImageName } from "@mesolite/base";
import type { OnBytes } from "../download-progress.ts";

export interface ArtifactContent {
  readonly sha256: string;
  readonly sizeBytes: number;
}

/** The stored images. The methods reject with a message for the task's status. */
export interface ImageSource {
  /**
   * Rejects if the owner may not run the image. Returns an error if the store has no such image; `isRemoved` then means that no
   * definition needs it.
   */
  manifest(
    name: StoredImageName,
    owner: FetchOwner | undefined,
    signal: AbortSignal,
  ): Promise<Result<ImageManifest, { readonly message: string; readonly isRemoved: boolean }>>;
  /** The stream fails at its end if the content does not match its hash. */
  read(content: ArtifactContent, signal: AbortSignal): AsyncIterable<Uint8Array>;
}

/**
 * The cluster's artifact store. The agent itself downloads from it, so that no process of a task's user has the agent's credential.
 * The methods reject with a message for the task's status.
 */
export interface ArtifactSource {
  readonly images?: ImageSource;
  /** Converts a URL of the store to an `artifact:` URI, and returns any other URI unchanged. */
  normalize(uri: string): string;
  /** Returns the content that an `artifact:` URI names now, if the owner may read it. */
  resolve(uri: string, owner: FetchOwner | undefined, signal: AbortSignal): Promise<ArtifactContent>;
  has(uri: string, owner: FetchOwner, signal: AbortSignal): Promise<boolean>;
  /** @param content is called for each attempt. If it throws, nothing is stored */
  upload(uri: string, owner: FetchOwner, content: () => AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  /** Writes the verified content to a file that only the agent can read. */
  download(content: ArtifactContent, file: string, signal: AbortSignal, onBytes?: OnBytes): Promise<void>;
}
