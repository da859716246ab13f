import { useEffect, useRef } from "react";

/** A keyboard shortcut. `keys` is one key (`/`, `ArrowDown`) or a sequence of two (`g a`). */
export interface KeyBinding {
  readonly keys: string;
  /** The description in the help dialog that `?` opens. */
  readonly what: string;
  readonly run: () => void;
}

/** The maximum time between the two keys of a sequence. */
const pairMs = 1000;

export interface Pressed {
  readonly key: string;
  readonly atMs: number;
}

/** Returns the shortcut that a key press completes. A two-key sequence takes precedence over a single key. */
export function completed(inUse: readonly string[], before: Pressed | undefined, now: Pressed): string | undefined {
  const pair = before && now.atMs - before.atMs <= pairMs ? `${before.key} ${now.key}` : undefined;
  return [pair, now.key].find((keys) => keys !== undefined && inUse.includes(keys));
}

const inUse = new Set<readonly KeyBinding[]>();
let before: Pressed | undefined;

/** Returns all shortcuts that are currently registered. */
export function keysInUse(): KeyBinding[] {
  return [...inUse].flat();
}

/** Registers shortcuts while the component is mounted. They are ignored while the user types in a field or a dialog is open. */
export function useKeys(bindings: readonly KeyBinding[]): void {
  const latest = useRef(bindings);
  useEffect(() => {
    latest.current = bindings;
  });
  const names = bindings.map(({ keys, what }) => `${keys}\t${what}`).join("\n");
  useEffect(() => {
    const own = names.split("\n").map((line, i): KeyBinding => {
      const [keys = "", what = ""] = line.split("\t");
      return { keys, what, run: () => latest.current[i]?.run() };
    });
    if (inUse.size === 0) document.addEventListener("keydown", onKey);
    inUse.add(own);
    return () => {
      inUse.delete(own);
      if (inUse.size === 0) document.removeEventListener("keydown", onKey);
    };
  }, [names]);
}

function onKey(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey || isTaken(event.target)) return;
  const now = { key: event.key, atMs: event.timeStamp };
  const bindings = keysInUse();
  const keys = completed(
    bindings.map((binding) => binding.keys),
    before,
    now,
  );
  before = keys === undefined ? now : undefined;
  // The most recently registered binding wins.
  const binding = bindings.findLast((candidate) => candidate.keys === keys);
  if (!binding) return;
  event.preventDefault();
  binding.run();
}

function isTaken(target: EventTarget | null): boolean {
  const isTyping =
    target instanceof HTMLElement && (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName));
  return isTyping || document.querySelector("[aria-modal=true], [role=menu]") !== null;
}
