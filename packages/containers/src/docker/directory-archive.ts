/** Reads a directory of a container that is not running as a tar archive, with its owners. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, stat } from "node:fs/promises";
import { posix } from "node:path";
import { errorMessage, oneLine } from "@mesolite/base";
import { withoutPriority } from "../cgroup/daemon-cgroups.ts";
import { systemPath } from "../process/system-program.ts";
import { inspect } from "./docker-recovery.ts";
import { type Engine, EngineError } from "./engine.ts";

/** The command of a container that never starts. */
export const missingProgram = "/mesolite-never-started";

/** Undefined if the container has no such directory. */
type Archive = AsyncIterable<Buffer> | undefined;

/** The paths in the archive start with the name of the directory. @throws EngineError */
export async function dockerArchive(engine: Engine, container: string, directory: string, signal: AbortSignal): Promise<Archive> {
  try {
    const query = { path: `${directory}/` }; // The slash makes the engine follow a link.
    return await engine.stream({ method: "GET", path: `/containers/${container}/archive`, query, signal });
  } catch (error) {
    if (error instanceof EngineError && error.status === 404) return undefined;
    throw error;
  }
}

/**
 * Podman's own archives give all files to the container's user. So the directory must be an anonymous volume, which is read on the
 * host. The paths in the archive start with ".".
 */
export async function podmanArchive(engine: Engine, container: string, directory: string, signal: AbortSignal): Promise<Archive> {
  const found = await inspect(engine, container, signal);
  const source = found?.Mounts?.find(({ Destination }) => posix.resolve("/", Destination) === directory)?.Source;
  if (source === undefined) return undefined;
  if (found?.State.Status !== "created") return tarOf(source, signal);
  try {
    // Podman fills the volumes from the image before it looks for the program.
    for await (const _chunk of await engine.stream({ method: "POST", path: `/libpod/containers/${container}/init`, signal }));
  } catch (error) {
    if (!errorMessage(error).includes(missingProgram)) throw error;
  }
  const { uid, mode } = await stat(source);
  const isUntouched = uid === process.getuid?.() && mode === 0o40755 && (await readdir(source)).length === 0;
  return isUntouched ? undefined : tarOf(source, signal);
}

async function* tarOf(directory: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  const tar = ["tar", "--format=pax", "--numeric-owner", "-C", directory, "-cf", "-", "."];
  // Rootless Podman maps the owners in a user namespace.
  const [program = "", ...args] = process.getuid?.() === 0 ? tar : ["podman", "unshare", ...tar];
  const child = spawn(...withoutPriority(program, args), {
    env: { ...process.env, PATH: systemPath() },
    stdio: ["ignore", "pipe", "pipe"],
    signal,
  });
  let errors = "";
  child.stderr.on("data", (chunk: Buffer) => (errors = (errors + chunk.toString()).slice(-1000)));
  const closed = once(child, "close").catch(({ message }: Error) => (errors = message));
  yield* child.stdout as AsyncIterable<Buffer>;
  await closed;
  if (child.exitCode !== 0) throw new Error(`${program} failed: ${oneLine(errors, 300)}`);
}
