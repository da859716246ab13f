import { type FSWatcher, realpathSync, statfsSync, watch } from "node:fs";
import { resolve } from "node:path";

const busyIntervalMs = 250;
/** Catches a change without an event, such as a directory that was renamed or a new mount. */
const quietIntervalMs = 5_000;
/** A value can lag behind its file, for example while a core has yet to process the change. */
const checksAfterChange = 20;
/** ext4, XFS, Btrfs, ZFS, tmpfs and overlayfs. A network file system reports no changes by other hosts. */
const localFileSystems = new Set([0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0x01021994, 0x794c7630]);

/**
 * Calls `check` often after a file has changed, and rarely otherwise. Without a file that can be watched, it is always called often.
 * @returns a function that stops the calls
 */
export function pollAfterChanges(file: string | undefined, check: () => void): () => void {
  let watcher: FSWatcher | undefined;
  let checks = 0;
  const busyTimer = setTimeout(() => tick(), busyIntervalMs).unref();
  const quietTimer = setTimeout(() => tick(), quietIntervalMs).unref();
  const schedule = (): void => {
    quietTimer.refresh();
    if (!watcher || checks < checksAfterChange) busyTimer.refresh();
  };
  const onChange = (): void => {
    const wasQuiet = checks >= checksAfterChange;
    watcher?.close(); // The path may now lead to another file.
    [watcher, checks] = [undefined, 0];
    if (wasQuiet) schedule();
  };
  const tick = (): void => {
    // The watch is renewed regularly, because the path can also lead to another file without an event.
    if (file !== undefined && checks % checksAfterChange === 0) {
      const previous = watcher;
      watcher = watchIfReliable(file, onChange);
      if (previous) previous.close();
      else checks = 0;
    }
    checks++;
    schedule();
    check();
  };
  return () => {
    clearTimeout(busyTimer);
    clearTimeout(quietTimer);
    watcher?.close();
  };
}

function watchIfReliable(file: string, onChange: () => void): FSWatcher | undefined {
  try {
    // A link gets a new target without an event.
    if (realpathSync.native(file) !== resolve(file) || !localFileSystems.has(statfsSync(file).type)) return undefined;
    return watch(file, { persistent: false }, onChange).on("error", onChange);
  } catch {
    return undefined; // The file is missing, or the user has no inotify instances left.
  }
}
