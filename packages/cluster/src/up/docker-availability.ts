import { request } from "node:http";

const timeoutMs = 1_000;

/**
 * Whether a Docker Engine answers at a socket. `up` enables Docker only then: nobody asked for it by name.
 * @returns undefined when it does, else what a person should know
 */
export async function whyNoDocker(socketPath: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const without = "commands can run, but Docker containers cannot.";
    const silent = `Docker Engine is not available: ${without}`;
    const ping = request({ socketPath, path: "/_ping", timeout: timeoutMs }, (response) => {
      response.resume();
      resolve(response.statusCode === 200 ? undefined : silent);
    });
    ping.on("timeout", () => ping.destroy());
    ping.on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(
        code === "EACCES" ? `Permission denied for ${socketPath} (run as root or join the socket's group): ${without}` : silent,
      ),
    );
    ping.end();
  });
}
