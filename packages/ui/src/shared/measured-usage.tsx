/** The resources that tasks actually use, which both web UIs show beside the allocated resources. */
import type { UnavailableAgent } from "@mesolite/api";
import type { ReactNode } from "react";
import { mib, trim } from "./format.ts";
import { errorText } from "./http.ts";
import { messages } from "./messages.ts";

/** Every request for the usage is passed on to the agents, so it is repeated less often than other requests. */
export const usagePollMs = 10_000;

/** Formats a measured amount. An amount that was not measured is shown as a dash, never as 0. */
export function usedText(unit: "cpus" | "MiB", amount: number | undefined): string {
  if (amount === undefined) return "–";
  return unit === "cpus" ? trim(amount) : mib(amount < 1 ? amount : Math.round(amount));
}

interface Props {
  readonly error: Error | null;
  readonly unavailable: readonly UnavailableAgent[] | undefined;
}

/** Explains why the usage is missing or incomplete. */
export function UsageGaps({ error, unavailable = [] }: Props): ReactNode {
  const [first] = unavailable;
  if (error) return <p className="muted">{messages.usageUnknown(errorText(error))}</p>;
  return first && <p className="muted">{messages.usageIncomplete(unavailable.length, first.error)}</p>;
}
