import type { ReactNode } from "react";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { Cause } from "../explanation.ts";
import { words } from "../words.ts";

/** The way to set what an app or job waits for, one for each secret. */
export function SetLinks({ missing = [], closed = [] }: Cause): ReactNode {
  return (
    <div className="buttons">
      {[...missing, ...closed].map((name) => (
        <PlainLink key={name} className="btn small" to="/secrets" search={{ set: name }}>
          {words.setSecret(name)}
        </PlainLink>
      ))}
    </div>
  );
}
