import type { ReactNode } from "react";
import { type Run, shareNeedles } from "./share-needles.ts";

/** Shows instances as thin marks ("needles"), coloured by state, in the given order. `label` is the equivalent text. */
export function Needles({ runs, label }: { runs: readonly Run[]; label: string }): ReactNode {
  return (
    <span className="needles" role="img" aria-label={label} title={label}>
      {shareNeedles(runs).flatMap(({ tone, count }, run) =>
        Array.from({ length: count }, (_, i) => <i key={`${run} ${i}`} className={tone} />),
      )}
    </span>
  );
}
