import { ClientError } from "@mesolite/client";
import type { ReactNode } from "react";
import { Ago } from "./ago.tsx";
import { messages } from "./file-messages.ts";
import { errorText, statusOf } from "./http.ts";
import { Problem } from "./problem.tsx";

interface Props {
  readonly error: Error | null;
  /** Whether the request was for the sandbox root, as opposed to a path inside it. */
  readonly isRoot: boolean;
  /** When the displayed data was last current, in milliseconds since the epoch, or 0 if no data is displayed. */
  readonly shownSinceMs: number;
  readonly openRoot: () => void;
}

/** Explains why a sandbox cannot be shown, and what the user can do. */
export function SandboxProblem({ error, isRoot, shownSinceMs, openRoot }: Props): ReactNode {
  if (!error) return null;
  const { what, text } = sandboxProblem(error, isRoot);
  return (
    <Problem error={new Error(text)} what={what}>
      {shownSinceMs > 0 && (
        <p>
          {messages.shownBelow} <Ago atMs={shownSinceMs} />
        </p>
      )}
      {!isRoot && statusOf(error) === 404 && (
        <button type="button" className="link" onClick={openRoot}>
          {messages.openRoot}
        </button>
      )}
    </Problem>
  );
}

/**
 * Maps an error to a message. A 404 from the agent has no body. If the agent does not respond, the error comes from the proxy
 * (the master or Marathon), and its body states the reason.
 */
export function sandboxProblem(error: Error, isRoot: boolean): { readonly what: string; readonly text: string } {
  const status = statusOf(error);
  if (status === 502 || status === 503)
    return {
      what: messages.agentUnreachable,
      text: `${errorText(error)}\n${messages.agentUnreachableText}`,
    };
  if (error instanceof ClientError && error.headers["mesolite-error-code"] === "agentNotFound")
    return {
      what: messages.agentGone,
      text: messages.agentGoneText,
    };
  if (status !== 404) return { what: messages.unreadable, text: errorText(error) };
  if (!isRoot) return { what: messages.fileGone, text: messages.fileGoneText };
  return { what: messages.noSandbox, text: messages.noSandboxText };
}
