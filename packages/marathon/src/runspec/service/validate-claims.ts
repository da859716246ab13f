import type { App } from "../app/app.ts";
import { violation, type Violation } from "../failure.ts";
import type { Root } from "../root.ts";
import { newClaimsOf, sharesClaims } from "./claims.ts";
import { deploymentGroupOf } from "./haproxy-labels.ts";
import { rivalClaimants } from "./rival-claimants.ts";
import { claimKeyOf } from "./service-definition.ts";

/** What the caller may do with other apps. */
export interface AppAccess {
  /** Whether an error message may include the ID of the app. */
  readonly canView: (appId: string) => boolean;
  readonly canUpdate: (appId: string) => boolean;
}

/** One conflict is usually enough to understand the problem, and a label can define a thousand claims. */
const maxReported = 10;

/**
 * Rejects the new claims of an app that another app also has after the change. A claim that the app already had is accepted, so
 * that an existing conflict blocks no other change.
 */
export function validateClaims(after: Root, previous: App | undefined, app: App, access: AppAccess): Violation[] {
  const existing = previous && deploymentGroupOf(previous) === deploymentGroupOf(app) ? previous : undefined;
  // Any caller can copy the label of a deployment group, so joining one requires permission to change its other apps.
  const isRival = (id: string): boolean => id !== app.id && !(sharesClaims(app, after.apps.get(id)!) && access.canUpdate(id));
  const found: Violation[] = [];
  for (const { value, field } of newClaimsOf(existing, app)) {
    const key = claimKeyOf(value);
    const rival = rivalClaimants(after, value).find(isRival);
    if (rival === undefined) continue;
    const holder = access.canView(rival) ? rival : "another app or pod";
    const error =
      "host" in value
        ? `${key} is already claimed by ${holder}. Choose another host or path, or remove the route there first`
        : `the listen port ${key.slice(1)} is already claimed by ${holder}. Choose another port, or release the port there first`;
    if (found.push(violation(field, error)) === maxReported) break;
  }
  return found;
}
