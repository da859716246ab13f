import { request } from "node:http";

const timeoutMs = 1_000;

/**
 * Checks whether a Docker Engine responds on a socket. Docker is optional for `up`, which enables it only if this check succeeds.
 * @returns undefined if the engine responds, otherwise a warning for the user
 */
export async function whyNoDocker(socketPath: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const without = "commands can run, but Docker containers cannot.";
    const unavailable = `Docker Engine is not available: ${without}`;
    const ping = request({ socketPath, path: "/_ping", timeout: timeoutMs }, (response) => {
      response.resume();
      resolve(response.statusCode === 200 ? undefined : unavailable);
    });
    ping.on("timeout", () => ping.destroy());
    ping.on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(
        code === "EACCES"
          ? `Permission denied for ${socketPath} (run as root or join the socket's group): ${without}`
          : unavailable,
      ),
    );
    ping.end();
  });
}
