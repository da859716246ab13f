import { posix } from "node:path";
import { bytesOfText } from "./byte-names.ts";
import { ContinuousFile } from "./continuous-file.ts";
import { DirectoryListings, type DirectoryListing, type ListingLimits, type Page } from "./directory-listings.ts";
import { openInside, type OpenedFile, resolvePath } from "./open-inside.ts";

/**
 * The directories and files that a daemon serves over HTTP, such as sandboxes and logs, each under one or more virtual paths. A
 * request can only reach what is below an attached path: a symbolic link in a sandbox is followed only if its target is in the
 * same attached tree. Names that are not valid UTF-8 are encoded with `textOfBytes`.
 */
export interface AttachedFiles {
  /** Serves `realPath`, which need not exist yet, under `virtualPath`. Replaces any previous mapping. */
  attach(virtualPath: string, realPath: string): void;
  detach(virtualPath: string): void;
  /** Virtual path to real path, for `/files/debug`. */
  entries(): ReadonlyMap<string, string>;
  /** @returns undefined if the path is not attached, does not exist, or resolves outside the attached tree */
  open(virtualPath: string): Promise<OpenedFile | undefined>;
  /** Like `open`, but a task log is opened together with its rotated files. */
  openContinuous(virtualPath: string): Promise<ContinuousFile | undefined>;
  /**
   * Lists a directory, or one page of it. If the path is a file and `page` is set, the listing contains only that file.
   * @param signal aborted when the response has been sent or the client has disconnected; the work stops when no clients are left
   * @returns undefined in the same cases as `open`, and for a file if `page` is undefined
   * @throws HttpError 503 if too many large listings are in progress
   */
  list(virtualPath: string, page: Page | undefined, signal: AbortSignal): Promise<DirectoryListing | undefined>;
}

/** The location that a virtual path refers to. `root` is a real path, and `rest` is a relative path below it. */
export interface FileLocation {
  readonly root: string;
  readonly rest: string;
  /**
   * Real paths outside `root` that symbolic links are also allowed to point into. For such a link, a listing shows the attributes
   * of the target.
   */
  readonly linked?: readonly string[] | undefined;
  /**
   * Returns whether a file is hidden, in which case it is treated as missing. `relative` is the path below `root`, with all links
   * resolved.
   */
  readonly isHidden?: ((relative: string) => boolean) | undefined;
}

/**
 * @param lookUp resolves virtual paths that are not attached individually, such as a sandbox that is found by its IDs
 * @param lookedUp lists the paths that `lookUp` would resolve, for `entries`
 */
export function attachedFiles(
  lookUp?: (virtualPath: string) => FileLocation | undefined,
  lookedUp: () => ReadonlyMap<string, string> = () => new Map(),
  limits?: ListingLimits,
): AttachedFiles {
  const attached = new Map<string, string>();
  const listings = new DirectoryListings(limits);
  const open = async (virtualPath: string): Promise<OpenedFile | undefined> => {
    if (virtualPath.split("/").includes("..") || virtualPath.includes("\0")) return undefined;
    const path = normal(virtualPath);
    const found: FileLocation | undefined = longestPrefix(attached, path) ?? lookUp?.(path);
    const opened = found && (await openInside(bytesOfText(found.root), bytesOfText(found.rest)));
    if (opened && found.isHidden?.(opened.realPath.slice(opened.root.length + 1))) {
      await opened.handle.close();
      return undefined;
    }
    if (!opened || !found.linked?.length) return opened;
    const linked = await Promise.all(found.linked.map((place) => resolvePath(bytesOfText(place)).catch(() => undefined)));
    return { ...opened, linked: linked.filter((place) => place !== undefined) };
  };
  return {
    attach: (virtualPath, realPath) => void attached.set(normal(virtualPath), realPath),
    detach: (virtualPath) => void attached.delete(normal(virtualPath)),
    entries: () => new Map([...lookedUp(), ...attached]),
    open,
    openContinuous: (virtualPath) => ContinuousFile.open(open, virtualPath),
    list: async (virtualPath, page, signal) => {
      const file = await open(virtualPath);
      try {
        if (file?.isDirectory) return await listings.list(file, page, signal);
        return page && file && (await listings.listFile(file, posix.basename(virtualPath)));
      } finally {
        await file?.handle.close();
      }
    },
  };
}

function normal(path: string): string {
  return posix.normalize(path).replace(/(.)\/+$/, "$1");
}

function longestPrefix(attached: ReadonlyMap<string, string>, path: string): { root: string; rest: string } | undefined {
  for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1)) {
    const root = attached.get(path.slice(0, end));
    if (root !== undefined) return { root, rest: path.slice(end + 1) };
  }
  const root = path.startsWith("/") ? attached.get("/") : undefined;
  return root === undefined ? undefined : { root, rest: path.slice(1) };
}
