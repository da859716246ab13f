import { useEffect, useState } from "react";
import { appendText, type LogText, noText } from "./log-text.ts";
import { deletedLine, pageBytes, readPage } from "./read-page.ts";
import type { SandboxFiles } from "./sandbox.ts";

const pollMs = 1000;

export interface Tail {
  /** Undefined until the first response. */
  readonly log: LogText | undefined;
  /** The number of bytes in the file before the displayed part. */
  readonly skippedBytes: number;
  readonly error: Error | null;
}

/**
 * Reads the last pages of a file of any size, then follows appended data until the view closes. A truncated file is read again.
 * @param pages the number of pages to load initially
 */
export function useTail(files: SandboxFiles, path: string, pages: number): Tail {
  const [tail, setTail] = useState<Tail>({ log: undefined, skippedBytes: 0, error: null });
  useEffect(() => {
    const abort = new AbortController();
    const cursor: Cursor = { at: -1, pages };
    let timer: ReturnType<typeof setTimeout> | undefined;
    const poll = async (): Promise<void> => {
      await whileHidden(abort.signal);
      if (abort.signal.aborted) return;
      try {
        await readToEnd(files, path, cursor, setTail, abort.signal);
        setTail((shown) => (shown.error ? { ...shown, error: null } : shown));
      } catch (cause) {
        if (abort.signal.aborted) return;
        const error = cause instanceof Error ? cause : new Error(String(cause));
        setTail((shown) => ({ ...shown, error }));
      }
      timer = setTimeout(() => void poll(), pollMs);
    };
    void poll();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [files, path, pages]);
  return tail;
}

/** Waits until the browser tab is visible, so that hidden tabs do not poll. */
function whileHidden(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (!document.hidden) return resolve();
    const seen = new AbortController();
    const done = (): void => {
      if (document.hidden && !signal.aborted) return;
      seen.abort();
      resolve();
    };
    document.addEventListener("visibilitychange", done, { signal: seen.signal });
    signal.addEventListener("abort", done, { signal: seen.signal });
  });
}

interface Cursor {
  /** The byte offset of the next read, or -1 if nothing has been read yet. */
  at: number;
  readonly pages: number;
}

type SetTail = (next: (shown: Tail) => Tail) => void;

/**
 * Reads from the cursor to the end of the file. The cursor only advances when the text is shown, so a failed request loses
 * nothing.
 */
async function readToEnd(
  files: SandboxFiles,
  path: string,
  cursor: Cursor,
  setTail: SetTail,
  signal: AbortSignal,
): Promise<void> {
  const size = (await files.read(path, -1, 0, signal)).offset;
  const isNew = cursor.at < 0 || size < cursor.at;
  let at = isNew ? Math.max(0, size - cursor.pages * pageBytes) : cursor.at;
  // Log rotation may have deleted the start of the file.
  const first = isNew && at > 0 ? (await files.read(path, 0, 1, signal)).offset : 0;
  const skippedBytes = Math.max(0, at - first);
  if (isNew && skippedBytes === 0) at = 0;
  let text = "";
  while (at < size) {
    const page = await readPage(files, path, at, size, signal);
    if (page.next === at) break;
    text += page.offset > at ? deletedLine(page.offset - at) : page.text;
    at = page.next;
  }
  cursor.at = at;
  // A read that starts in the middle of a file begins with a partial line, which is dropped.
  if (isNew && skippedBytes > 0) text = text.slice(text.indexOf("\n") + 1);
  if (isNew) setTail((shown) => ({ ...shown, skippedBytes, log: appendText(noText, text) }));
  else if (text !== "") setTail((shown) => ({ ...shown, log: appendText(shown.log ?? noText, text) }));
}
