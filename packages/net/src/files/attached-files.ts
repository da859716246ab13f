import { posix } from "node:path";
import { bytesOfText } from "./byte-names.ts";
import { ContinuousFile } from "./continuous-file.ts";
import { FolderListings, type FolderListing, type ListingLimits, type Page } from "./folder-listings.ts";
import { openInside, type OpenedFile, truePath } from "./open-inside.ts";

/**
 * The directories and files that a daemon shows over HTTP, each under one or more virtual paths: sandboxes, logs. A request can
 * reach what is below an attached path and nothing else: what a symbolic link inside a sandbox points at counts only if it
 * lies in the same attached tree. Names that are not UTF-8 are written as `textOfBytes` does.
 */
export interface AttachedFiles {
  /** Shows `realPath` (need not exist yet) under `virtualPath`; a second time replaces it. */
  attach(virtualPath: string, realPath: string): void;
  detach(virtualPath: string): void;
  /** Virtual path to real path, for `/files/debug`. */
  entries(): ReadonlyMap<string, string>;
  /** @returns undefined when nothing is attached there, it does not exist or lies outside */
  open(virtualPath: string): Promise<OpenedFile | undefined>;
  /** Like `open`, but a task log includes its rotated files. */
  openContinuous(virtualPath: string): Promise<ContinuousFile | undefined>;
  /**
   * What is in a directory, or on a page of it; a page of a file is the file itself.
   * @param signal aborted once the answer is sent or its reader has left: the work ends with the last reader
   * @returns undefined where `open` would, and for a file without a page
   * @throws HttpError 503 when too many long listings are being sent
   */
  list(virtualPath: string, page: Page | undefined, signal: AbortSignal): Promise<FolderListing | undefined>;
}

/** What a virtual path leads to: `rest` below the real path `root`. */
export interface FilesPlace {
  readonly root: string;
  readonly rest: string;
  /** Other real paths into which links that are listed may lead: they are shown as what is there. */
  readonly linked?: readonly string[] | undefined;
  /** Receives the path below `root` with all links resolved. A hidden file is treated as missing. */
  readonly isHidden?: ((relative: string) => boolean) | undefined;
}

/**
 * @param lookUp resolves virtual paths that are not attached one by one (a sandbox found by its ids): attached path and real path
 * @param lookedUp those that `lookUp` would find, for `entries`
 */
export function attachedFiles(
  lookUp?: (virtualPath: string) => FilesPlace | undefined,
  lookedUp: () => ReadonlyMap<string, string> = () => new Map(),
  limits?: ListingLimits,
): AttachedFiles {
  const attached = new Map<string, string>();
  const listings = new FolderListings(limits);
  const open = async (virtualPath: string): Promise<OpenedFile | undefined> => {
    if (virtualPath.split("/").includes("..") || virtualPath.includes("\0")) return undefined;
    const path = normal(virtualPath);
    const found: FilesPlace | undefined = longestPrefix(attached, path) ?? lookUp?.(path);
    const opened = found && (await openInside(bytesOfText(found.root), bytesOfText(found.rest)));
    if (opened && found.isHidden?.(opened.realPath.slice(opened.root.length + 1))) {
      await opened.handle.close();
      return undefined;
    }
    if (!opened || !found.linked?.length) return opened;
    const linked = await Promise.all(found.linked.map((place) => truePath(bytesOfText(place)).catch(() => undefined)));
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
