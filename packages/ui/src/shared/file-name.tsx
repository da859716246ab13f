import type { ReactNode } from "react";
import { nameParts } from "./name-parts.ts";

/**
 * Shows a file name unambiguously. Invisible characters are shown in boxes, and the name's text direction is isolated from the
 * surrounding text.
 */
export function FileName({ name }: { name: string }): ReactNode {
  return (
    <bdi className="files-name">
      {nameParts(name).map(({ text, isPlaceholder }, i) => (isPlaceholder ? <kbd key={i}>{text}</kbd> : text))}
    </bdi>
  );
}
