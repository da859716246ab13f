import type { ReactNode } from "react";
import { Button } from "./button.tsx";
import { errorText } from "./http.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly error: Error | null;
  /** The operation that failed. `error` contains the reason for the failure. */
  readonly what?: string;
  /** Does not scroll to the message. For a part of a page that the user is not working with. */
  readonly isQuiet?: boolean;
  /** Suggested remedies. */
  readonly children?: ReactNode;
}

/** Shows the server's error message for a failed request. Renders nothing if there is no error. */
export function Problem({ error, what, isQuiet, children }: Props): ReactNode {
  if (!error) return null;
  return (
    <div className="problem" role="alert" ref={isQuiet ? undefined : reveal}>
      {what !== undefined && <b>{what}</b>}
      <p>{errorText(error)}</p>
      {children}
    </div>
  );
}

/** Replaces a page that has failed, as it does if the script of a dialog cannot be loaded while the browser is offline. */
export function PageProblem({ error }: { readonly error: unknown }): ReactNode {
  return (
    <Problem error={error instanceof Error ? error : new Error(String(error))} what={messages.pageFailed}>
      <Button isSmall onClick={() => location.reload()}>
        {messages.reload}
      </Button>
    </Problem>
  );
}

/** In a dialog, an error may appear below the visible area. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}
