import { pingEngine } from "@mesolite/containers/ping-engine";

const timeoutMs = 1_000;

/**
 * Docker is optional for `up`, which enables it only if an engine responds.
 * @returns undefined if the engine responds, otherwise a warning for the user
 */
export async function whyNoDocker(socketPath: string): Promise<string | undefined> {
  const engine = await pingEngine(socketPath, timeoutMs);
  if (engine === "available") return undefined;
  const why =
    engine === "denied"
      ? `Permission denied for ${socketPath} (run as root or join the socket's group)`
      : "Docker Engine is not available";
  return `${why}: commands can run, but Docker containers cannot.`;
}
