import type { Difference } from "@mesolite/api";
import type { ReactNode } from "react";
import { type DiffLine, diffLines } from "./differences.ts";
import { messages } from "./messages.ts";

const classOf: Readonly<Record<DiffLine["sign"], string>> = { "+": "add", "-": "del", " ": "" };

/** Shows the changes to a definition in the usual diff colours. */
export function Diff({ differences }: { differences: readonly Difference[] }): ReactNode {
  if (differences.length === 0) return <p className="muted">{messages.noDifference}</p>;
  return (
    <div className="diff">
      {diffLines(differences).map(({ sign, text }, i) => (
        <p key={i} className={classOf[sign]}>
          {sign} {text}
        </p>
      ))}
    </div>
  );
}
