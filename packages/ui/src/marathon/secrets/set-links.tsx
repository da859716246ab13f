import type { ReactNode } from "react";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { Cause } from "@mesolite/api";
import { messages } from "../messages.ts";

/** Links for setting each secret that an app or job is waiting for. */
export function SetLinks({ missing, closed }: Extract<Cause, { kind: "waitsForSecrets" }>): ReactNode {
  return (
    <div className="buttons">
      {[...missing, ...closed].map((name) => (
        <PlainLink key={name} className="btn small writes" to="/secrets" search={{ set: name }}>
          {messages.setSecret(name)}
        </PlainLink>
      ))}
    </div>
  );
}
