import type { ReactNode } from "react";
import { errorText } from "./http.ts";

interface Props {
  readonly error: Error | null;
  /** What did not work; the error says why. */
  readonly what?: string;
  /** What can be done about it. */
  readonly children?: ReactNode;
}

/** Why a request failed, in the server's words, or nothing. */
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

/** In a dialog an error may come up below the part that is in view. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}
