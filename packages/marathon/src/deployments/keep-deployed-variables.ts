import { isComposeService, isSameJson } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import type { RootDraft } from "../runspec/root.ts";
import { type VariableHistory, variableHistoryOf, withDeployedVariables } from "../secrets/keep-variables.ts";
import type { Sliced } from "../slices.ts";
import { topGroupOf } from "../state/earlier-values.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * Makes a rollback keep the stored variables of the last release that succeeded, as it keeps secrets.
 * @returns the names of those that the earlier definitions had with another value
 */
export function* keepDeployedVariables(state: MarathonState, draft: RootDraft): Sliced<readonly string[]> {
  const { version } = draft;
  const histories = new Map<string, VariableHistory>();
  const names = new Set<string>();
  for (const [id, { after }] of Object.entries(draft.apps.changes())) {
    if (!after || !isComposeService(after)) continue;
    const project = parentId(id);
    const release = state.releases.of(project).findLast(({ outcome }) => outcome === "succeeded");
    const deployed = release?.content.apps.find((app) => app.id === id);
    if (!release || !deployed) continue;
    const versionInfo = originalVersionOf(state, after, version);
    if (versionInfo.lastConfigChangeAt >= release.version) continue;
    if (!histories.has(project)) {
      const earlier = state.earlierValues.ofGroup(topGroupOf(id.slice(1))).flat();
      histories.set(project, variableHistoryOf(project, state.secrets.values(), earlier, state.releases.of(project)));
    }
    const { app, kept } = withDeployedVariables(
      { ...after, versionInfo },
      deployed,
      state.origins.get(id)?.source,
      histories.get(project)!,
    );
    if (kept.length > 0)
      draft.apps.set(id, { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } });
    for (const name of kept) names.add(name);
    yield 1;
  }
  return [...names];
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
