import { ZooKeeperError } from "../errors.ts";

/**
 * Returns why `path` is invalid, or undefined if it is valid: absolute, without NUL and without empty, "." or ".." segments. The
 * server rejects the same paths with a less helpful error.
 */
export function pathFault(path: string): string | undefined {
  if (!path.startsWith("/")) return "must begin with /";
  if (path === "/") return undefined;
  if (path.endsWith("/")) return "must not end with /";
  if (path.includes("\0")) return "must not contain NUL";
  const bad = /\/(\.{0,2})(?:\/|$)/.exec(path)?.[1];
  return bad === undefined ? undefined : `must not contain the segment "${bad}"`;
}

/** Translates between a client's paths and the server's paths below the chroot node. */
export class Chroot {
  readonly #root: string;

  /** @param root "/" or "" for none */
  constructor(root: string) {
    const fault = root === "" ? undefined : pathFault(root);
    if (fault) throw new ZooKeeperError("BadArguments", `chroot "${root}" ${fault}`);
    this.#root = root === "/" ? "" : root;
  }

  /** @throws ZooKeeperError BadArguments if the path is invalid */
  toServer(path: string): string {
    const fault = pathFault(path);
    if (fault) throw new ZooKeeperError("BadArguments", `path "${path}" ${fault}`, { path });
    if (this.#root === "") return path;
    return path === "/" ? this.#root : this.#root + path;
  }

  toClient(path: string): string {
    if (this.#root === "" || !(path === this.#root || path.startsWith(`${this.#root}/`))) return path;
    return path === this.#root ? "/" : path.slice(this.#root.length);
  }
}
