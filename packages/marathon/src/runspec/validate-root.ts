import type { MarathonConfig } from "../config.ts";
import { dependencyLayers } from "./dependency-graph.ts";
import { nested, violation, type Violation } from "./failure.ts";
import { checkId } from "./path-id.ts";
import { heldByOthers, type Holders, holdersOf, exclusiveVolumeNames } from "./app/external-volumes.ts";
import { enforcedRole } from "./app/read-app.ts";
import { hasNamedVolumes } from "./app/named-mounts.ts";
import { isResident } from "./app/resident.ts";
import { exceedsServicePortShare, validateTeamPorts } from "./service/team-ports.ts";
import { teamRoleOf } from "./team-role.ts";
import type { Sliced } from "../slices.ts";
import type { Root, RootChange } from "./root.ts";
import type { App } from "./app/app.ts";
import { withPodPaths, validatePod } from "./pod/validate-pod.ts";
import { validateApp, type ValidationRules } from "./app/validate-app.ts";
import { validateResidentUpdate } from "./app/validate-resident.ts";
import type { ReservedPorts } from "./service/reserved-ports.ts";
import { type AppAccess, validateClaims } from "./service/validate-claims.ts";

/**
 * Validates the whole tree and each changed app. A violation is tolerated if the previous version of the app had it too. If only
 * one app changed, error paths are relative to that app, as Marathon clients expect.
 * @param access undefined if Marathon makes the change itself. A conflict of claims must not block such a change.
 */
export function* validateRoot(
  before: Root,
  after: Root,
  change: RootChange,
  changed: readonly App[],
  config: MarathonConfig,
  reserved: ReservedPorts,
  access: AppAccess | undefined,
): Sliced<readonly Violation[]> {
  const isVisible = access?.canView ?? (() => true);
  const found: Violation[] = [];
  let holders: Holders | undefined;
  for (const [i, app] of changed.entries()) {
    const previous = before.apps.get(app.id);
    const teamRole = teamRoleOf(config, app.id);
    const mayFollowVolumes =
      teamRole !== undefined && app.role !== "*" && (hasNamedVolumes(app) || (!previous && isResident(app)));
    const rules = {
      enableFeatures: config.enableFeatures,
      hasClusterNetwork: config.network !== undefined,
      defaultRole: config.mesosRole,
      // `forbiddenGrowth` decides who may create an app with volumes outside its team's role.
      existingRole: mayFollowVolumes && app.role === config.mesosRole ? app.role : previous?.role,
      enforcedRole: teamRole ?? enforcedRole(app.id, after.groups, config),
    };
    const all = validate(app, rules);
    const accepted = new Set(all.length > 0 && previous ? validate(previous, rules).map(textOf) : []);
    const own = all.filter((one) => !accepted.has(textOf(one))).map((one) => (isVisible(app.id) ? one : withoutId(one, app.id)));
    if (previous) own.push(...updateProblems(previous, app));
    if (exclusiveVolumeNames(app).length > 0)
      own.push(...heldByOthers(app, previous, (holders ??= holdersOf(after.apps.values())), isVisible));
    if (access)
      own.push(
        ...validateClaims(after, previous, app, access),
        ...reserved.validate(previous, app),
        ...validateTeamPorts(config, after, previous, app),
      );
    for (const one of changed.length === 1 ? own : nested(`/${app.pod ? "pods" : "apps"}(${i})`, own)) found.push(one);
    yield 1;
  }
  if (access) found.push(...exceedsServicePortShare(config, before, after, changed));
  for (const one of validateTree(after, change, config)) found.push(one);
  return found;
}

function validate(app: App, rules: ValidationRules): readonly Violation[] {
  return app.pod ? validatePod(app, app.pod, rules) : validateApp(app, rules);
}

function updateProblems(before: App, after: App): readonly Violation[] {
  const found = validateResidentUpdate(before, after);
  return after.pod ? withPodPaths(found) : found;
}

function withoutId({ path, errors }: Violation, id: string): Violation {
  return { path, errors: errors.map((error) => error.replaceAll(id, "hidden")) };
}

function textOf({ path, errors }: Violation): string {
  return [path, ...errors].join("\n");
}

/** Only new groups and apps can have an invalid or conflicting ID, so the thousands of existing ones are skipped. */
function validateTree(root: Root, { apps, groups }: RootChange, config: MarathonConfig): Violation[] {
  const found: Violation[] = [];
  const newIn = (changes: RootChange["apps" | "groups"]): string[] =>
    Object.entries(changes).flatMap(([id, { before, after }]) => (after && !before ? [id] : []));
  const newGroups = newIn(groups);
  for (const id of newGroups) {
    const checked = checkId(id);
    if (!checked.ok) found.push(violation("/id", checked.error));
  }
  if (newGroups.some((id) => root.apps.has(id)) || newIn(apps).some((id) => root.groups.has(id)))
    found.push(violation("/", "Groups and Applications may not have the same identifier."));
  if (!dependencyLayers(root)) found.push(violation("/", "Dependency graph has cyclic dependencies."));
  if (config.maxApps !== undefined && root.apps.size > config.maxApps) {
    found.push(
      violation(
        "/",
        `This Marathon instance may only handle up to ${config.maxApps} Apps! (Override with command line option --max_apps)`,
      ),
    );
  }
  return found;
}
