/** Shows Marathon's objections to a change, and passes the user's consent on. Marathon checks again when it commits. */
import type { Consent, Objection, Plan } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";
import { CommandError } from "../report.ts";

export interface ConsentOptions {
  readonly force?: boolean | undefined;
  readonly acceptDataLoss?: boolean | undefined;
  readonly acceptOpenAccess?: boolean | undefined;
  readonly removeOrphans?: boolean | undefined;
}

type Reviewed = Pick<Plan, "apps" | "objections">;

export function consentsOf({ force, acceptDataLoss, acceptOpenAccess, removeOrphans }: ConsentOptions): readonly Consent[] {
  const given = { downtime: force, dataLoss: acceptDataLoss, removal: removeOrphans, openAccess: acceptOpenAccess };
  return (Object.keys(given) as Consent[]).filter((consent) => given[consent]);
}

/** Returns a line for each objection that the options do not override. */
export function objectionLines(plan: Reviewed, options: ConsentOptions): readonly string[] {
  const accepted = consentsOf(options);
  return (plan.objections ?? outagesOf(plan)).flatMap(({ text, consent }) =>
    consent && accepted.includes(consent) ? [] : withMachineNames(text),
  );
}

/** @param before the text that precedes the objections @throws CommandError if an objection remains */
export function requireConsent(plan: Reviewed, options: ConsentOptions, before = ""): void {
  const lines = objectionLines(plan, options);
  if (lines.length > 0) throw new CommandError(`${before}${lines.join("\n")}\nNothing was changed.`);
}

/** Marathon 0.4.0 has no objections. Its plans show outages, and a rename as a removal beside a new app. */
function outagesOf({ apps }: Reviewed): readonly Objection[] {
  const groupOf = (id: string): string => id.slice(0, id.lastIndexOf("/"));
  const blocked = apps.filter(({ change, start, waiting }) => change === "create" && start > 0 && waiting === start);
  return apps.flatMap(({ id, change, stop, outage }): Objection | [] => {
    const count = change === "remove" && blocked.some((app) => groupOf(app.id) === groupOf(id)) ? stop : outage?.instances;
    const text = `${id}: this would stop ${count} running ${count === 1 ? "instance" : "instances"}, and the new version cannot run. Fix the cause that the plan shows, or use --force to accept the downtime.`;
    return count ? { code: "outage", id, text, consent: "downtime" } : [];
  });
}
