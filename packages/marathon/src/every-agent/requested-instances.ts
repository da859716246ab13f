import { err, ok, type Result } from "@mesolite/base";
import type { RawApp, App } from "../runspec/app/app.ts";
import { notScalable } from "../runspec/app/validate-every-agent.ts";
import { type Refused, violation } from "../runspec/failure.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * Validates the `instances` field of a request. An app with `onEveryAgent` cannot be scaled, because the number of agents
 * determines its instance count. A client may send back the count that it read, which is ignored, but any other value is
 * rejected. If the request turns `onEveryAgent` off, the app keeps its current count.
 * @param isReplacement whether the request replaces the whole definition, so that omitted fields are reset
 */
export function withoutInstances(
  state: MarathonState,
  raw: RawApp,
  present: App | undefined,
  isReplacement: boolean,
): Result<RawApp, Refused> {
  if (present?.sidecar && !raw.sidecar && !isReplacement && (raw.instances ?? 0) > 1) {
    const message = `a sidecar has as many instances as its owner; scale ${present.sidecar.of} instead`;
    if (raw.instances !== instancesOf(state, { ...present, instances: 1 }))
      return err({ kind: "invalid", violations: [violation("/instances", message)] });
  }
  const shown = present?.onEveryAgent ? instancesOf(state, present) : undefined;
  if (raw.onEveryAgent ?? (!isReplacement && present?.onEveryAgent)) {
    // Also accept `instances: 1`, because stored definitions contain that default value.
    const isStored = raw.onEveryAgent === true && raw.instances === 1;
    const isEcho = raw.instances === undefined || raw.instances === shown || isStored;
    return isEcho ? ok({ ...raw, instances: undefined }) : err({ kind: "invalid", violations: [notScalable] });
  }
  return ok(shown !== undefined && raw.instances === undefined ? { ...raw, instances: shown } : raw);
}
