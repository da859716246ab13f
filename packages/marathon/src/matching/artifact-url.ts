import type { MarathonConfig } from "../config.ts";

/**
 * Expands `artifact:///PATH` to the URL of that file in the artifact store of the leader that launches the task, so a definition
 * needs no address. That URL also works on agents without `--marathon`. Other URIs are returned unchanged.
 */
export function artifactUrl(uri: string, { leaderUrl, keepsArtifactUris }: MarathonConfig): string {
  return keepsArtifactUris ? uri : uri.replace(/^artifact:\/\/+/i, () => `${leaderUrl}/v2/artifacts/`);
}
