import { useDebouncedCallback } from "@mantine/hooks";
import { useRef, useState } from "react";

/** The URL is updated after a pause in typing, not on every keystroke. */
const debounceMs = 250;

/**
 * State for a text input that is mirrored in the URL. The input updates immediately, and the URL after a pause. If a link or
 * browser navigation changes the URL, the input follows.
 */
export function useTyped(address: string, keep: (text: string) => void): readonly [string, (text: string) => void] {
  const [text, setText] = useState(address);
  const [seen, setSeen] = useState(address);
  const kept = useRef(address);
  const keepSoon = useDebouncedCallback((next: string) => {
    kept.current = next;
    keep(next);
  }, debounceMs);
  if (address !== seen) {
    setSeen(address);
    if (address !== kept.current) setText(address);
  }
  const type = (next: string): void => {
    setText(next);
    keepSoon(next);
  };
  return [text, type];
}
