/** Shows Marathon's objections to a change, and passes the user's consent on. Marathon checks again when it commits. */
import type { Consent, Plan } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";
import { checkedObjections } from "../cluster/version-check.ts";
import { CommandError } from "../report.ts";

export interface ConsentOptions {
  readonly force?: boolean | undefined;
  readonly acceptDataLoss?: boolean | undefined;
  readonly acceptOpenAccess?: boolean | undefined;
  readonly acceptOtherFiles?: boolean | undefined;
  readonly acceptOutdatedCheckout?: boolean | undefined;
  readonly acceptOtherValues?: boolean | undefined;
  readonly removeOrphans?: boolean | undefined;
}

type Reviewed = Pick<Plan, "objections">;

export function consentsOf(options: ConsentOptions): readonly Consent[] {
  const given: Record<Consent, boolean | undefined> = {
    downtime: options.force,
    dataLoss: options.acceptDataLoss,
    removal: options.removeOrphans,
    openAccess: options.acceptOpenAccess,
    otherFiles: options.acceptOtherFiles,
    otherValues: options.acceptOtherValues,
    outdatedCheckout: options.acceptOutdatedCheckout,
  };
  return (Object.keys(given) as Consent[]).filter((consent) => given[consent]);
}

/** Returns a line for each objection that the options do not override. */
export function objectionLines({ objections = [] }: Reviewed, options: ConsentOptions): readonly string[] {
  const accepted = consentsOf(options);
  return objections.flatMap(({ text, consent }) => (consent && accepted.includes(consent) ? [] : withMachineNames(text)));
}

/** @param before the text that precedes the objections @throws CommandError if an objection remains */
export function requireConsent(plan: Reviewed, options: ConsentOptions, before = ""): void {
  const lines = objectionLines({ objections: checkedObjections(plan) }, options);
  if (lines.length > 0) throw new CommandError(`${before}${lines.join("\n")}\nNothing was changed.`);
}
