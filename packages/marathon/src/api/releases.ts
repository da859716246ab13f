/** The routes that create, list and roll back releases. Apache Marathon has none of them. */
import {
  type ProjectOrigin,
  projectsSchema,
  type Release,
  type ReleaseList,
  type ReleaseSteps,
  releaseStepsSchema,
  type SecretPlan,
} from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { addedExpiries } from "../objections/added-expiry.ts";
import { refusalOf } from "../objections/find-objections.ts";
import { expiryRefusal, setExpiries } from "../releases/expire-project.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import type { ApiRequestEvent } from "../messages.ts";
import { type Caller, type CanView, forbidden, secretPath, viewOf } from "../permissions/permissions.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { releaseLimits } from "../releases/record-releases.ts";
import { releasesOf, rollbackTargetOf } from "../versions/release-history.ts";
import {
  isWritten,
  type ReleaseScope,
  restartUsers,
  scopeOf,
  secretChangeOf,
  type SentSecret,
  stageSecrets,
} from "../releases/release-secrets.ts";
import { rollBackGroup } from "../releases/roll-back-group.ts";
import { nested, violation } from "../runspec/failure.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import { appsWithin } from "../runspec/root.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { findCopies } from "../releases/shared-secret-files.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { KeptRelease } from "../state/release-state.ts";
import { maxGroups, prepareApply } from "./apply.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { Change, Read } from "./request.ts";
import { deploymentStarted, flag, json, refusalResponse } from "./responses.ts";
import { saveSecrets, type SealBody, sealValue } from "./secrets.ts";
import { keepOrphans } from "../objections/other-files.ts";
import { prepareOrigins } from "../releases/record-origins.ts";
import { readJson } from "../runspec/read-json.ts";
import { fillRequestOf } from "../volume-operations/plan-fills.ts";
import { stuckServices } from "./stuck-services.ts";

/** The body of `POST /v2/releases` as the core receives it. */
interface SealedRelease {
  readonly definitions: readonly unknown[];
  readonly keep: readonly string[];
  readonly secrets: readonly SentSecret[];
  readonly projects: Readonly<Record<string, ProjectOrigin>>;
  readonly steps?: ReleaseSteps;
}

/** The secrets of a request are encrypted without a pause, and this many take about 10 ms. */
const [maxSecrets, maxSealedLength] = [500, 2 * 2 ** 20];

/** The origins of a request are also validated without a pause. A service needs a few hundred bytes. */
const maxProjectsLength = 2 ** 20;

export const sealRelease: SealBody = (_params, body, seal, state) => {
  const rejected = (path: string, message: string): ReturnType<SealBody> =>
    err(refusalResponse(invalid([violation(path, message)])));
  const {
    definitions,
    secrets = {},
    initialSecrets = [],
    keep = [],
    projects = {},
    copies,
    dataFrom,
    isolateLater,
    ...unknown
  } = isObject(body) ? body : ({} as Record<string, unknown>);
  if (!Array.isArray(definitions) || !isObject(secrets) || Object.keys(unknown).length > 0)
    return rejected("/", 'must be {"definitions": [...], "secrets": {"NAME": {"value": "TEXT"}}}');
  if (!Array.isArray(keep) || !keep.every((id) => typeof id === "string")) return rejected("/keep", "must be a list of app IDs");
  const isSent = (name: unknown): boolean => typeof name === "string" && Object.hasOwn(secrets, name);
  if (!Array.isArray(initialSecrets) || initialSecrets.length > maxSecrets || !initialSecrets.every(isSent))
    return rejected("/initialSecrets", "must be a list of names in secrets");
  if (JSON.stringify(projects).length > maxProjectsLength)
    return rejected("/projects", "must not exceed 1 MiB; split the project");
  if (isObject(projects) && Object.keys(projects).length > maxGroups)
    return rejected("/projects", `must not have more than ${maxGroups} entries`);
  const origins = readJson(projectsSchema, projects);
  if (!origins.ok) return err(refusalResponse(invalid(nested("/projects", origins.error.violations))));
  if ([copies, isolateLater].some((list) => Array.isArray(list) && list.length > releaseLimits.apps))
    return rejected("/", `copies and isolateLater can each have ${releaseLimits.apps} entries`);
  const steps = readJson(releaseStepsSchema, { copies, dataFrom, isolateLater });
  if (!steps.ok) return err(refusalResponse(invalid(steps.error.violations)));
  const sent: SentSecret[] = [];
  let length = 0;
  for (const [name, given] of Object.entries(secrets)) {
    const value = isObject(given) && Object.keys(given).length === 0 ? ok(undefined) : sealValue(state, name, given, seal);
    if (!value.ok) {
      const { error } = value;
      if (error.kind === "unprocessable") return rejected(`/secrets/${name.slice(0, 200)}`, error.message);
      if (error.kind !== "invalid") return err(refusalResponse(error));
      return rejected(`/secrets/${name}`, error.violations.flatMap(({ errors }) => errors).join("; "));
    }
    length += value.value?.sealed.length ?? 0;
    const isInitial = initialSecrets.includes(name);
    const sameIn = value.value && !isInitial ? findCopies(state, origins.value, name, value.value, seal) : undefined;
    if (sent.push({ name, value: value.value, isInitial, sameIn }) > maxSecrets || length > maxSealedLength)
      return rejected("/secrets", `a release can have ${maxSecrets} secrets with 1.5 MiB in total; set the others separately`);
  }
  return ok({ definitions, keep, secrets: sent, projects: origins.value, steps: steps.value } satisfies SealedRelease);
};

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export const createRelease: Change = function* (now, _params, request) {
  const { state } = now;
  const { definitions, keep, secrets, projects: origins, steps } = request.body as SealedRelease;
  const defined = new Set(Object.values(origins).flatMap(({ definedSecrets = [] }) => definedSecrets));
  const sent = secrets.map((one) => ({ ...one, isDefined: defined.has(one.name) }));
  const ids = new Set((definitions as readonly ({ readonly id?: unknown } | null)[]).map((definition) => definition?.id));
  const projects = new Map(Object.entries(origins));
  const unlisted = [...projects.keys()].find((id) => id !== absoluteId(id) || !ids.has(id));
  if (unlisted !== undefined)
    return refused(invalid([violation("/projects", `${unlisted} is not the absolute ID of a definition`)]));
  const fill = fillRequestOf([...projects.keys()], steps?.dataFrom);
  if (!fill.ok) return refused(invalid([violation("/dataFrom", fill.error)]));
  const unfit = expiryRefusal(state, request, projects);
  if (unfit) return refused(unfit);
  // This objection is enforced even if the request does not ask for that.
  const unwanted = now.isDryRun ? undefined : refusalOf(yield* addedExpiries({ state, projects }), request.query);
  if (unwanted) return refused(unwanted);
  const stuck = definitions.length === 1 ? [...projects.keys()].flatMap((id) => stuckServices(now, id)) : [];
  let orphans: readonly string[] = [];
  // An unchanged value needs the permission too, because the response would confirm a guess.
  for (const { name, value } of sent) {
    const refusal = value && forbidden(state, request, state.secrets.has(name) ? "update_apps" : "create_apps", secretPath(name));
    if (refusal) return refused(refusal);
  }
  const canView = viewOf(state, request);
  const visible = sent.filter(({ name, value }) => value ?? canView(secretPath(name)));
  let plans: readonly SecretPlan[] = [];
  let scope: ReleaseScope | undefined;
  const { update, make } = yield* prepareApply(now, request, definitions, {
    ...steps,
    fill: fill.value,
    isForced: stuck.length > 0,
    *afterEdit(draft) {
      if (!request.query["accept"]?.includes("removal")) orphans = yield* keepOrphans(state, draft, projects);
      for (const id of keep) {
        const deployed = draft.before.apps.get(id);
        if (deployed && draft.groups.whole.has(parentId(id))) draft.apps.set(id, deployed);
        yield 0.01;
      }
      plans = yield* restartUsers(state, draft, visible, canView);
      if (visible.length > 0) scope = yield* scopeOf(draft);
    },
    originOf: (id) => projects.get(id),
    secretsOf: (appId) => plans.flatMap(({ name, apps }) => (apps.includes(appId) ? name : [])),
  });
  const written = sent.flatMap(({ name, value, ...rest }) =>
    value && isWritten({ change: secretChangeOf(state, { name, value, ...rest }) })
      ? { name, sealed: value.sealed, keyId: value.keyId, changedAt: timestampOf(now.nowMs), changedBy: request.principal }
      : [],
  );
  const recordOrigins =
    update?.ok && !now.isDryRun ? yield* prepareOrigins(state, request, projects, update.value.after) : undefined;
  const listed = (appIds: readonly string[]): string[] | undefined =>
    appIds.length > 0 ? appIds.filter((id) => canView(id)) : undefined;
  return {
    update,
    projects,
    preview: {
      secrets: written,
      plan: {
        data: update?.ok ? update.value.filled?.data : undefined,
        secrets: plans,
        orphans: listed(orphans),
        stuckServices: listed(stuck),
      },
    },
    make: (turn) => {
      const response = make(turn);
      if (response.status === 200) recordOrigins?.(turn);
      if (response.status === 200) setExpiries(turn, projects);
      const created = response.status === 200 && scope ? stageSecrets(turn, visible, scope) : [];
      if (created.length > 0) saveSecrets(turn, created);
      return response;
    },
  };
};

export const listReleases: Read = (state, [path = ""], request) => {
  const releases = visibleReleases(state, absoluteId(path), request);
  if (!releases.ok) return refusalResponse(releases.error);
  const canView = viewOf(state, request);
  return json<ReleaseList>({
    releases: releases.value.map((release) => releaseJson(release, canView)).reverse(),
    rollbackTarget: rollbackTargetOf(releases.value)?.number,
  });
};

function visibleReleases(state: MarathonState, id: string, caller: Caller): Result<readonly KeptRelease[], Refusal> {
  const [refusal, canView] = [forbidden(state, caller, "view_apps", id), viewOf(state, caller)];
  if (refusal && !appsWithin(state.root, id).some((app) => canView(app.id))) return err(refusal);
  return state.root.groups.has(id) ? ok(releasesOf(state, id)) : err({ kind: "groupNotFound", id });
}

export function releaseJson(release: KeptRelease, canView: CanView): Release {
  const { number, version, principal, kind, revision, restores, outcome } = release;
  const changes = release.changes.filter(({ id }) => canView(id));
  const secrets = release.secrets.filter((name) => canView(secretPath(name)));
  const discardedSecrets = release.discardedSecrets?.filter((name) => canView(secretPath(name)));
  const reason = release.reason && release.content.apps.every(({ id }) => canView(id)) ? release.reason : undefined;
  return { number, version, principal, kind, revision, restores, outcome, reason, changes, secrets, discardedSecrets };
}

export const rollBackRelease: Change = function* (now, [path = ""], request) {
  const id = absoluteId(path);
  const releases = visibleReleases(now.state, id, request);
  const target = releases.ok ? targetOf(id, releases.value, request) : releases;
  if (!target.ok) return refused(target.error);
  const update = rollBackGroup(now, target.value, request, flag(request.query, "force"));
  return yield* prepareWithResponse(update, (plan, turn) => {
    for (const appId of Object.keys(plan.change.apps)) resetDelay(turn, appId);
    const { revision, sources } = target.value;
    turn.state.projects.update(turn, id, { ...(revision && { revision }), ...(sources && { sources }) });
    return deploymentStarted(plan);
  });
};

function targetOf(id: string, releases: readonly KeptRelease[], { query }: ApiRequestEvent): Result<KeptRelease, Refusal> {
  const conflict = (message: string): Result<never, Refusal> => err({ kind: "conflict", message });
  if (releases.length === 0)
    return conflict(
      `The group has no releases. An update of the whole group records one, for up to ${releaseLimits.apps} apps and ${releaseLimits.bytes / 2 ** 20} MiB of definitions. Roll back its apps one by one`,
    );
  const choose = `To choose one, run "mesolite versions ${id}" and "mesolite rollback ${id} --to RELEASE"`;
  const to = query["to"]?.[0];
  const target = to === undefined ? rollbackTargetOf(releases) : releases.find(({ number }) => String(number) === to);
  if (!target && to === undefined)
    return conflict(`No earlier release has succeeded, except any that a rollback has already left. ${choose}`);
  if (!target) return err({ kind: "notFound", message: `The group has no such release. ${choose}` });
  if (target.outcome === "succeeded" || flag(query, "force")) return ok(target);
  return conflict(
    `Release ${target.number} has not succeeded, and a rollback runs no migrations. Apply its files again, or force the rollback`,
  );
}
