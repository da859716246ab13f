import type { FetchOwner } from "@mesolite/base";

export interface ArtifactContent {
  readonly sha256: string;
  readonly sizeBytes: number;
}

/**
 * The cluster's artifact store. The agent itself downloads from it, so that no process of a task's user has the agent's credential.
 * The methods reject with a message for the task's status.
 */
export interface ArtifactSource {
  /** Converts a URL of the store to an `artifact:` URI, and returns any other URI unchanged. */
  normalize(uri: string): string;
  /** Returns the content that an `artifact:` URI names now, if the owner may read it. */
  resolve(uri: string, owner: FetchOwner, signal: AbortSignal): Promise<ArtifactContent>;
  /** Writes the verified content to a file that only the agent can read. */
  download(content: ArtifactContent, file: string, signal: AbortSignal): Promise<void>;
}
