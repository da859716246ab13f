import { err, ok, type Result } from "@mesolite/base";
import type { RawApp, App } from "../runspec/app/app.ts";
import { notScalable } from "../runspec/app/validate-every-agent.ts";
import type { Refused } from "../runspec/failure.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * What a client says of `instances` where the agents decide. Whoever sends back what he was shown means nothing by it; every other number is
 * refused. An app that is to be on every agent no more goes on with as many as it has.
 * @param isWhole the definition takes the place of the present one: what it does not mention is not so
 */
export function withoutInstances(
  state: MarathonState,
  raw: RawApp,
  present: App | undefined,
  isWhole: boolean,
): Result<RawApp, Refused> {
  const shown = present?.onEveryAgent ? instancesOf(state, present) : undefined;
  if (raw.onEveryAgent ?? (!isWhole && present?.onEveryAgent)) {
    // Definitions as they are stored have 1, as every one that says nothing of it.
    const isStored = raw.onEveryAgent === true && raw.instances === 1;
    const isEcho = raw.instances === undefined || raw.instances === shown || isStored;
    return isEcho ? ok({ ...raw, instances: undefined }) : err({ kind: "invalid", violations: [notScalable] });
  }
  return ok(shown !== undefined && raw.instances === undefined ? { ...raw, instances: shown } : raw);
}
