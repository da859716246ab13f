import { ClientError } from "@mesolite/client";
import type { ReactNode } from "react";
import { Ago } from "./ago.tsx";
import { messages } from "./file-messages.ts";
import { errorText, statusOf } from "./http.ts";
import { Problem } from "./problem.tsx";

interface Props {
  readonly error: Error | null;
  /** Whether it is the sandbox itself that was asked for, or something in it. */
  readonly isRoot: boolean;
  /** When what is still shown was true, in milliseconds since the epoch; 0 when nothing is. */
  readonly shownSinceMs: number;
  readonly openRoot: () => void;
}

/** Why a sandbox can't be seen now, and what can be done. */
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

/** The agent answers 404 without a word; the daemon in between says why it got no answer. */
export function sandboxProblem(error: Error, isRoot: boolean): { readonly what: string; readonly text: string } {
  const status = statusOf(error);
  if (status === 502 || status === 503)
    return {
      what: messages.agentAway,
      text: `${errorText(error)}\n${messages.agentAwayWhat}`,
    };
  if (error instanceof ClientError && error.headers["mesolite-error-code"] === "agentNotFound")
    return {
      what: messages.agentGone,
      text: messages.agentGoneWhat,
    };
  if (status !== 404) return { what: messages.unreadable, text: errorText(error) };
  if (!isRoot) return { what: messages.fileGone, text: messages.fileGoneWhat };
  return { what: messages.noSandbox, text: messages.noSandboxWhat };
}
