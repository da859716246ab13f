import type { Plan } from "@mesolite/api";
import { type ReactNode, useState } from "react";
import { messages } from "./messages.ts";

interface OutageConsent {
  /** Whether a plan stops working instances without a replacement, and the user has not accepted that. */
  readonly blocks: (plan: Plan | undefined) => boolean;
  /** The warning with its checkbox, or null if the plan causes no outage. */
  readonly prompt: ReactNode;
}

/** The web UI's counterpart of `mesolite apply --force`. */
export function useOutageConsent(shown: Plan | undefined): OutageConsent {
  const [isAccepted, setAccepted] = useState(false);
  const warnings = warningsOf(shown);
  return {
    blocks: (plan) => !isAccepted && warningsOf(plan).length > 0,
    prompt:
      warnings.length === 0 ? null : (
        <div className="planned-outage" role="alert">
          {warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
          <label>
            <input type="checkbox" checked={isAccepted} onChange={({ currentTarget }) => setAccepted(currentTarget.checked)} />{" "}
            {messages.acceptOutage}
          </label>
        </div>
      ),
  };
}

function warningsOf(plan: Plan | undefined): readonly string[] {
  return plan?.apps.flatMap(({ id, outage }) => (outage ? messages.outage(id, outage.instances) : [])) ?? [];
}
