import type { RoleSharing, SharingFact } from "@mesolite/api";
import type { Diagnosis } from "./diagnose.ts";
import { largestAppsText } from "./sharing-messages.ts";

/**
 * Adapts the master's explanation of a full cluster to one app.
 * @returns undefined if the app waits for another reason, such as a constraint, or if Marathon reports the reason itself
 */
export function appSharing({ frameworkId, largestApps }: Diagnosis, sharing: RoleSharing | undefined): RoleSharing | undefined {
  if (!sharing || sharing.remedies.length === 0 || sharing.facts.some(({ kind }) => kind === "tooLarge")) return undefined;
  const [scarce = ""] = Object.keys(sharing.facts.find((fact) => fact.kind === "shortage")?.free ?? {});
  const apps = largestApps?.[scarce] ?? [];
  // Marathon sends REQUEST shortly after an instance starts waiting.
  const facts: SharingFact[] = sharing.facts.filter(({ kind }) => kind !== "noRequest");
  if (apps.length > 0 && facts.some((fact) => fact.kind === "holder" && fact.frameworkId === frameworkId)) {
    const at = facts.findLastIndex(({ kind }) => kind === "holder" || kind === "otherHolders") + 1;
    facts.splice(at, 0, { kind: "largestApps", apps, text: largestAppsText(apps) });
  }
  return { ...sharing, facts };
}
