import type { ReactNode } from "react";
import { errorText } from "./http.ts";

interface Props {
  readonly error: Error | null;
  /** The operation that failed. `error` contains the reason for the failure. */
  readonly what?: string;
  /** Suggested remedies. */
  readonly children?: ReactNode;
}

/** Shows the server's error message for a failed request. Renders nothing if there is no error. */
export function Problem({ error, what, children }: Props): ReactNode {
  if (!error) return null;
  return (
    <div className="problem" role="alert" ref={reveal}>
      {what !== undefined && <b>{what}</b>}
      <p>{errorText(error)}</p>
      {children}
    </div>
  );
}

/** In a dialog, an error may appear below the visible area. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}
