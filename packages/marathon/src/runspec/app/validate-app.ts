import { validateSchedule } from "./app-schedule.ts";
import type { App } from "./app.ts";
import { validateAutoscale } from "./autoscale-settings.ts";
import { violation, type Violation } from "../failure.ts";
import { isSingleInstance, defaultRoleOf } from "./normalise-app.ts";
import { checkAppId, checkId, segmentsOf } from "../path-id.ts";
import { validateAppSecrets } from "../secret-uses.ts";
import { validateService } from "../service/validate-service.ts";
import { validateSidecar } from "./sidecar-settings.ts";
import { validateChecks } from "./validate-checks.ts";
import { validateContainer } from "./validate-container.ts";
import { validateConstraints } from "../validate-constraints.ts";
import { validateLifecycle } from "./validate-lifecycle.ts";
import { validateNamedUser } from "./validate-named.ts";
import { type NetworkRules, validateNetworks } from "./validate-networks.ts";
import { validatePorts } from "./validate-ports.ts";
import { validateEveryAgent } from "./validate-every-agent.ts";
import { validateResident } from "./validate-resident.ts";
import { maxIdLength, uuidLength } from "@mesolite/base";

export interface ValidationRules extends NetworkRules {
  /** Any app may use this role. An app may also use the name of its top-level group as its role. */
  readonly defaultRole: string;
  /** The role of the app's previous version. The app may keep this role. */
  readonly existingRole?: string;
  /** The role that the app's top-level group enforces. A new app may have no other role. */
  readonly enforcedRole?: string;
}

/** Checks all rules that apply to a single normalized app. */
export function validateApp(app: App, rules: ValidationRules): readonly Violation[] {
  return [
    ...validateIds(app),
    ...validateCommand(app),
    ...(app.afterStart?.length && app.container?.type !== "DOCKER" ? [violation("/afterStart", "needs a DOCKER container")] : []),
    ...validateBeforeKill(app),
    ...validateContainer(app, rules.enableFeatures),
    ...validatePorts(app, rules.hasClusterNetwork),
    ...validateNetworks(app, rules),
    ...validateConstraints(app.constraints),
    ...validateChecks(app),
    ...validateRoles(app, rules),
    ...validateResident(app),
    ...validateNamedUser(app),
    ...validateLimits(app, rules),
    ...validateAppSecrets(app),
    ...validateEveryAgent(app),
    ...validateLifecycle(app),
    ...validateAutoscale(app),
    ...validateSchedule(app),
    ...validateSidecar(app),
    ...validateService(app),
  ];
}

export function validateIds(app: App): Violation[] {
  const found: Violation[] = [];
  const id = checkAppId(app.id);
  if (!id.ok) found.push(violation("/id", id.error));
  const maxLength = maxIdLengthOf(app);
  if (app.id.length > maxLength) {
    const message = `must not be longer than ${maxLength} characters, because the app ID is part of each task ID; this ID has ${app.id.length} characters`;
    found.push(violation("/id", message));
  }
  app.dependencies.forEach((dependency, i) => {
    const checked = checkId(dependency);
    if (!checked.ok) found.push(violation(`/dependencies(${i})`, checked.error));
  });
  return found;
}

/**
 * Returns the maximum length of an app ID, which follows from the length limit for task IDs. A task ID consists of the app ID
 * without its first slash, `.instance-UUID`, a container name, and a launch count of up to 8 digits.
 */
function maxIdLengthOf({ pod }: App): number {
  const nameLength = pod ? Math.max(...pod.containers.map(({ name }) => name.length), 0) : "_app".length;
  return maxIdLength + "/".length - ".instance-".length - uuidLength - (1 + nameLength) - (1 + 8);
}

function validateCommand(app: App): Violation[] {
  const hasCmd = app.cmd !== undefined;
  const hasArgs = (app.args?.length ?? 0) > 0;
  const hasImage = app.container?.docker !== undefined;
  if (hasCmd !== hasArgs || (hasImage && !hasCmd && !hasArgs)) return [];
  return [violation("/", "AppDefinition must either contain one of 'cmd' or 'args', and/or a 'container'.")];
}

function validateBeforeKill({ beforeKill, executor }: App): Violation[] {
  const found: Violation[] = [];
  if (beforeKill?.cmd.includes("\0")) found.push(violation("/beforeKill/cmd", "must not contain a NUL character"));
  if (beforeKill && executor !== "" && executor !== "//cmd")
    found.push(violation("/beforeKill", "cannot be combined with a custom executor, which stops its tasks itself"));
  return found;
}

export function validateRoles(app: App, rules: ValidationRules): Violation[] {
  const found: Violation[] = [];
  const segments = segmentsOf(app.id);
  const groupRole = segments.length > 1 ? segments[0] : undefined;
  const defaultRole = defaultRoleOf(app, app.id, rules.defaultRole);
  const own = rules.enforcedRole === undefined ? [defaultRole, groupRole] : [rules.enforcedRole];
  const allowed = [...own, rules.existingRole].filter((role) => role !== undefined);
  if (!allowed.includes(app.role)) {
    found.push(violation("/role", `got ${app.role}, expected one of: [${[...new Set(allowed)].join(", ")}]`));
  }
  const accepted = app.acceptedResourceRoles;
  if (accepted?.length === 0) found.push(violation("/acceptedResourceRoles", "must not be empty"));
  if (accepted?.some((role) => role !== "*" && role !== app.role)) {
    found.push(violation("/acceptedResourceRoles", `may only contain "*" and the app's role "${app.role}"`));
  }
  return found;
}

export function validateLimits(app: App, rules: ValidationRules): Violation[] {
  const found: Violation[] = [];
  if (app.gpus > 0 && !rules.enableFeatures.includes("gpu_resources"))
    found.push(violation("/gpus", "Feature gpu_resources is not enabled. Enable with --enable_features gpu_resources"));
  if (isSingleInstance(app.labels)) found.push(...validateSingleInstance(app));
  const unreachable = app.unreachableStrategy;
  if (unreachable !== "disabled" && unreachable.inactiveAfterSeconds > unreachable.expungeAfterSeconds) {
    found.push(violation("/unreachableStrategy/inactiveAfterSeconds", "must not be greater than expungeAfterSeconds"));
  }
  for (const name of ["cpus", "mem"] as const) {
    const limit = app.resourceLimits?.[name];
    if (typeof limit === "number" && limit < app[name]) {
      found.push(
        violation(`/resourceLimits/${name}`, `resource limit must be greater than or equal to requested resource (${app[name]})`),
      );
    }
  }
  return found;
}

function validateSingleInstance({ instances, upgradeStrategy }: App): Violation[] {
  const found: Violation[] = [];
  if (instances > 1)
    found.push(violation("/instances", "an app labelled MARATHON_SINGLE_INSTANCE_APP may have at most one instance"));
  for (const name of ["minimumHealthCapacity", "maximumOverCapacity"] as const) {
    if (upgradeStrategy[name] === 0) continue;
    const reason = `got ${upgradeStrategy[name]}, expected 0: minimumHealthCapacity and maximumOverCapacity must be 0 for an app labelled MARATHON_SINGLE_INSTANCE_APP`;
    found.push(violation(`/upgradeStrategy/${name}`, reason));
  }
  return found;
}
