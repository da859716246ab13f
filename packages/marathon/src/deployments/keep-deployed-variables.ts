import { isComposeService, isSameJson } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import type { RootDraft } from "../runspec/root.ts";
import { currentHistoryOf, filledFieldsOf, type VariableHistory, withDeployedVariables } from "../secrets/keep-variables.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface KeptVariables {
  /** The variables that the earlier definitions had with another value. */
  readonly keptVariables: readonly string[];
  /** By app ID, the variables whose earlier values return nevertheless. */
  readonly outdatedVariables: ReadonlyMap<string, readonly string[]>;
}

/**
 * Makes a rollback keep the stored variables of the last release that succeeded, as it keeps secrets.
 * @param values the current values by their stored names, for the fields that this release lacks
 */
export function* keepDeployedVariables(
  state: MarathonState,
  draft: RootDraft,
  values: Readonly<Record<string, string>> = {},
): Sliced<KeptVariables> {
  const { version } = draft;
  const histories = new Map<string, VariableHistory>();
  const names = new Set<string>();
  const outdatedVariables = new Map<string, readonly string[]>();
  for (const [id, { after }] of Object.entries(draft.apps.changes())) {
    if (!after || !isComposeService(after)) continue;
    const project = parentId(id);
    const release = state.releases.of(project).findLast(({ outcome }) => outcome === "succeeded");
    if (!release) continue;
    const versionInfo = originalVersionOf(state, after, version);
    if (versionInfo.lastConfigChangeAt >= release.version) continue;
    const history = histories.get(project) ?? currentHistoryOf(state, project);
    histories.set(project, history);
    const { app, kept, outdated } = withDeployedVariables({ ...after, versionInfo }, history, {
      fields: filledFieldsOf(id, state.origins.get(id)?.source, history, state.projects.get(project)?.filledFields),
      deployed: release.content.apps.find((one) => one.id === id),
      deployedAt: release.version,
      values,
    });
    if (outdated.length > 0) outdatedVariables.set(id, outdated);
    if (kept.length > 0)
      draft.apps.set(id, { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } });
    for (const name of kept) names.add(name);
    yield 1;
  }
  return { keptVariables: [...names], outdatedVariables };
}

/** Some rollbacks have already given the earlier definition a new time. */
function originalVersionOf({ versions, releases }: MarathonState, app: App, now: string): App["versionInfo"] {
  if (app.versionInfo.lastConfigChangeAt < now) return app.versionInfo;
  const settingsOf = ({ env, args, healthChecks }: App): unknown => [env, args, healthChecks];
  const stored = [
    ...releases.of(parentId(app.id)).flatMap(({ content }) => content.apps),
    ...(versions.get(app.id)?.values() ?? []),
  ];
  const original = stored.find((one) => one.id === app.id && isSameJson(settingsOf(one), settingsOf(app)));
  return original?.versionInfo ?? { ...app.versionInfo, lastConfigChangeAt: "" };
}
