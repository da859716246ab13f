/**
 * Keeps a fetch from writing through a link that an archive has left, because the task's user may also own the sandboxes of other
 * teams. Paths are relative to the working directory, whose parents that user may be unable to search.
 */
import { chmod, cp, lstat, readdir, readlink, rename, rm, stat } from "node:fs/promises";

/** The limit of the kernel. */
const maxLinks = 40;

/** The targets of links, by their names. */
export type VolumeLinks = ReadonlyMap<string, string>;

/** Returns the links in the working directory. Before the first fetch, only the agent can have made them, for volumes. */
export async function volumeLinks(): Promise<VolumeLinks> {
  const links = (await readdir(".", { withFileTypes: true })).filter((entry) => entry.isSymbolicLink());
  return new Map(await Promise.all(links.map(async ({ name }) => [name, await readlink(name)] as const)));
}

/** @throws if a link on the path leads out of the sandbox and its volumes */
export async function requireInside(path: string, volumes: VolumeLinks = new Map()): Promise<void> {
  const outside = new Error(`"${path}" leads outside the sandbox through a symbolic link`);
  const [resolved, rest]: [string[], string[]] = [[], path.split("/")];
  for (let name = rest.shift(), links = 0; name !== undefined; name = rest.shift()) {
    if (name === "" || name === ".") continue;
    if (name === "..") {
      if (volumes.has(resolved.join("/")) || resolved.pop() === undefined) throw outside;
      continue;
    }
    const next = [...resolved, name].join("/");
    const target = await readlink(next).catch((error: NodeJS.ErrnoException) =>
      error.code === "ENAMETOOLONG" ? Promise.reject(error) : undefined,
    );
    if (target === undefined || volumes.get(next) === target) resolved.push(name);
    // A target that is not UTF-8 cannot be followed here.
    else if (target.startsWith("/") || target.includes("\uFFFD") || ++links > maxLinks) throw outside;
    else rest.unshift(...target.split("/"));
  }
}

/** Moves the content of a directory into another one, and merges the subdirectories that both have. */
export async function mergeInto(from: string, to: string, volumes: VolumeLinks | undefined): Promise<void> {
  for (const name of await readdir(from)) {
    const [source, target] = [`${from}/${name}`, `${to}/${name}`];
    const stats = await lstat(source);
    if (stats.isDirectory()) await chmod(source, 0o700); // Only a writable directory can be moved.
    if (stats.isDirectory() && (await stat(target).catch(() => undefined))?.isDirectory()) {
      await requireInside(target, volumes);
      await mergeInto(source, target, volumes);
      continue;
    }
    await rm(target, { force: true });
    await rename(source, target).catch((error: NodeJS.ErrnoException) =>
      error.code === "EXDEV"
        ? cp(source, target, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true })
        : Promise.reject(error),
    );
    if (stats.isDirectory()) await chmod(target, stats.mode);
  }
}
