import { hasAccessRule, isLoopbackAddress, listenersOf, type PlanWarning, type WithoutText } from "@mesolite/api";
import { warningText } from "../explain/advice-messages.ts";
import type { App } from "../runspec/app/app.ts";
import type { Root } from "../runspec/root.ts";
import { claimKeyOf, derivedServiceOf, newLabelIssuesOf } from "../runspec/service/service-definition.ts";
import { steadyMs } from "../versions/version-health.ts";
import type { MountedVolume } from "../volumes/mounted-volumes.ts";

interface Planned {
  /** Running instances are replaced, and the deployment does not pause. */
  readonly replacesAll: boolean;
  /** The volumes that cannot get the requested size. */
  readonly unchanged: readonly MountedVolume[];
  readonly before: App | null;
  readonly others: readonly WithoutText<PlanWarning>[];
}

/** Returns warnings about settings that are valid but probably do not have the intended effect. */
export function warningsOf(app: App, root: Root, { replacesAll, unchanged, before, others }: Planned): readonly PlanWarning[] {
  const { deadlineSeconds = Infinity, canary } = app.upgradeStrategy;
  const warnings: WithoutText<PlanWarning>[] = app.dependencies
    .filter((id) => !root.apps.has(id) && !root.groups.has(id))
    .map((dependency) => ({ code: "missingDependency", dependency }));
  if (deadlineSeconds * 1000 <= steadyMs)
    warnings.push({ code: "deadlineTooShort", deadlineSeconds, minSeconds: steadyMs / 1000 });
  if (replacesAll && canary && canary.instances >= app.instances) warnings.push({ code: "canariesCoverAll" });
  const byPath = new Map(unchanged.map((one) => [one.volume.name ?? one.volume.containerPath, one]));
  for (const [containerPath, { sizeMiB, wantedMiB }] of byPath)
    warnings.push({ code: "volumeKeepsSize", containerPath, sizeMiB, requestedMiB: wantedMiB });
  for (const issue of newLabelIssuesOf(before, app)) warnings.push({ code: "ignoredLabel", ...issue });
  const known = new Set((before ? accessWarningsOf(before) : []).map(({ claim }) => claim));
  warnings.push(...accessWarningsOf(app).filter(({ claim }) => !known.has(claim)));
  return [...warnings, ...others].map((warning) => ({ ...warning, text: warningText(warning) }));
}

function accessWarningsOf(app: App): readonly WithoutText<Extract<PlanWarning, { claim: string }>>[] {
  if (!app.expose) return [];
  const { definition } = derivedServiceOf(app);
  const restricted = new Set(definition.routes.filter(hasAccessRule).map(({ portIndex }) => portIndex));
  const plain = definition.routes.filter(({ basicAuth, redirectToHttps }) => basicAuth && !redirectToHttps);
  const open = [...listenersOf(definition), ...(definition.directListeners ?? [])].filter(
    (one) => restricted.has(one.portIndex) && !hasAccessRule(one) && !isLoopbackAddress(one.address),
  );
  return [
    ...plain.map((one) => ({ code: "passwordWithoutHttps", claim: claimKeyOf(one) }) as const),
    ...open.map((one) => ({ code: "portBypassesRule", claim: claimKeyOf(one) }) as const),
  ];
}
