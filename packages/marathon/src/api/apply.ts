/**
 * POST /v2/apply creates or replaces several apps, pods and groups in one update: either all definitions are accepted, or none. Apache
 * Marathon has no such route.
 */
import type { ApplyResult } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { Edit } from "../deployments/update-root.ts";
import type { ApiRequestEvent } from "../messages.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forbiddenIfHidden } from "../permissions/conceal.ts";
import { type ReleaseOptions, updateWithReleases } from "../releases/record-releases.ts";
import { readRawApp } from "../runspec/app/read-app.ts";
import { linkedApps } from "../runspec/dependency-graph.ts";
import { definitionKind } from "../runspec/definition-kind.ts";
import { nested, violation } from "../runspec/failure.ts";
import { absoluteId, isWithin, segmentsOf } from "../runspec/path-id.ts";
import { putApp, type RootDraft } from "../runspec/root.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { flag, json } from "./responses.ts";
import { announceApp, idIsTaken, resolveApp } from "./apps-write.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { PreparedChange } from "./change-state.ts";
import { definedGroups, groupEdit, type NamedGroup, readNamedGroup } from "./groups-write.ts";
import { announcePod, podIn } from "./pods-write.ts";
import type { Change } from "./request.ts";
import { findUnknownFields } from "./unknown-fields.ts";

/** The definitions in the request body. Each `index` is the position of a definition in the body. */
interface Applied {
  readonly groups: (NamedGroup & { readonly index: number })[];
  /** Apps and pods that are not part of a group's definition, by id. */
  readonly apps: Map<string, { readonly index: number; readonly body: unknown }>;
}

/** Each group takes a pass over all apps. The groups inside it do not. */
export const maxGroups = 1_000;

export const applyDefinitions: Change = (now, _params, request) => prepareApply(now, request, request.body);

interface ApplyOptions extends Pick<ReleaseOptions, "secretsOf" | "originOf" | "copies" | "fill" | "isolateLater"> {
  readonly afterEdit?: ((draft: RootDraft) => Sliced<void>) | undefined;
  /** Whether to cancel conflicting deployments even if the request does not ask for that. */
  readonly isForced?: boolean;
}

export function* prepareApply(
  now: ReadContext,
  request: ApiRequestEvent,
  body: unknown,
  { afterEdit, secretsOf, originOf, isForced = false, copies, fill, isolateLater }: ApplyOptions = {},
): Sliced<PreparedChange> {
  if (!Array.isArray(body)) return refused(invalid([violation("/", "must be a list of apps, pods, groups or lists of apps")]));
  const definitions: readonly unknown[] = body;
  if (definitions.filter((definition) => definitionKind(definition) === "group").length > maxGroups)
    return refused(invalid([violation("/", `must not have more than ${maxGroups} groups; nest them, or send several requests`)]));
  for (const definition of definitions.flat()) {
    const id = definitionKind(definition) === "group" ? undefined : idOf(definition);
    const refusal = id === undefined ? undefined : forbiddenIfHidden(now.state, request, id, !now.state.root.apps.has(id));
    if (refusal) return refused(refusal);
    yield 0.01;
  }
  if (isolateLater?.length) {
    // The second step has no client to reject, so its definitions are validated now.
    const last = yield* prepareApply({ state: now.state, nowMs: now.nowMs, isDryRun: true }, request, body, {
      afterEdit,
      isForced,
    });
    if (last.update?.ok === false) return refused(last.update.error);
  }
  const applied: Applied = { groups: [], apps: new Map() };
  const indexOf = (id: string): number | undefined =>
    applied.apps.get(id)?.index ?? applied.groups.findLast((group) => isWithin(id, group.id))?.index;
  const edit: Edit = function* (draft) {
    const edited = yield* applyEdit(now, definitions, applied)(draft);
    if (edited.ok && afterEdit) yield* afterEdit(draft);
    return edited;
  };
  const update = updateWithReleases(now, edit, {
    groupIds: () => definedGroups(applied.groups),
    secretsOf,
    originOf,
    copies,
    fill,
    isolateLater,
    continues: flag(request.query, "continues"),
    by: request,
    force: isForced || flag(request.query, "force"),
    // Give unrelated definitions separate deployments. In a shared deployment, the deadline or the canaries of one app would also
    // affect the other apps.
    partition: (after, appIds) => linkedApps(after, appIds, indexOf),
  });
  return yield* prepareWithResponse(update, (plan, turn) => {
    const deploymentIds = definitions.map((): string | null => null);
    for (const id of Object.keys(plan.change.apps)) {
      const index = indexOf(id);
      if (index !== undefined) deploymentIds[index] = turn.state.deployments.ofApp(id).at(-1)?.plan.id ?? plan.id;
    }
    for (const [id, { index, body: sent }] of applied.apps) {
      const { before, after } = plan.change.apps[id] ?? {};
      if (after && !Array.isArray(definitions[index])) announce(turn, request, after, sent, before === null);
    }
    return json<ApplyResult>({ version: plan.version, deploymentIds });
  });
}

function idOf(definition: unknown): string | undefined {
  const id = (definition as { readonly id?: unknown } | null)?.id;
  return typeof id === "string" ? absoluteId(id) : undefined;
}

/**
 * Applies groups before apps and pods, and outer groups before inner ones. The order matters because applying a group removes the
 * members that it does not list, and other definitions in the same request may add such members.
 */
function applyEdit(now: ReadContext, definitions: readonly unknown[], applied: Applied): Edit {
  return function* (draft) {
    for (const [index, definition] of definitions.entries()) {
      if (definitionKind(definition) !== "group") continue;
      const group = yield* readNamedGroup("/", definition);
      if (!group.ok) return err(at(index, group.error));
      if (applied.groups.some(({ id }) => id === group.value.id)) return err(at(index, definedTwice(group.value.id)));
      applied.groups.push({ ...group.value, index });
    }
    applied.groups.sort((a, b) => segmentsOf(a.id).length - segmentsOf(b.id).length);
    for (const { id, group, index } of applied.groups) {
      const edited = yield* groupEdit(now, id, group)(draft);
      if (!edited.ok) return err(at(index, edited.error));
    }
    for (const [index, definition] of definitions.entries()) {
      const added =
        definitionKind(definition) === "group" ? ok(undefined) : yield* addApps(now, draft, definition, index, applied);
      if (!added.ok) return err(at(index, added.error));
    }
    return ok(undefined);
  };
}

function* addApps(
  now: ReadContext,
  draft: RootDraft,
  definition: unknown,
  index: number,
  applied: Applied,
): Sliced<Result<void, Refusal>> {
  const bodies: readonly unknown[] = Array.isArray(definition) ? definition : [definition];
  for (const body of bodies) {
    const app = definitionKind(definition) === "pod" ? podOf(now, draft, body) : appOf(now, draft, body);
    if (!app.ok) return app;
    const { id } = app.value;
    if (draft.apps.whole.get(id)?.version === draft.version) return err(definedTwice(id));
    putApp(draft, app.value);
    applied.apps.set(id, { index, body });
    yield 1;
  }
  return ok(undefined);
}

function appOf(now: ReadContext, draft: RootDraft, body: unknown): Result<App, Refusal> {
  const raw = readRawApp(body);
  if (!raw.ok) return raw;
  if (raw.value.id === undefined) return err(invalid([violation("/id", "error.path.missing")]));
  return resolveApp(now, raw.value, { mayCreate: true, partial: false, version: draft.version, groups: draft.groups.whole });
}

function podOf(now: ReadContext, draft: RootDraft, body: unknown): Result<App, Refusal> {
  const pod = podIn(now, body, draft.version, draft.groups.whole);
  const existing = pod.ok ? now.state.root.apps.get(pod.value.id) : undefined;
  return existing && !existing.pod ? err(idIsTaken(existing)) : pod;
}

function definedTwice(id: string): Refusal {
  return invalid([violation("/id", `${id} is defined more than once`)]);
}

/** Prefixes the paths of validation errors with the position of their definition. */
function at(index: number, refusal: Refusal): Refusal {
  return "violations" in refusal ? { ...refusal, violations: nested(`/(${index})`, refusal.violations) } : refusal;
}

/** Publishes the same events as a PUT of the single app or pod would. */
function announce(turn: Turn, request: ApiRequestEvent, app: App, body: unknown, isNew: boolean): void {
  const path = `/v2/${app.pod ? "pods" : "apps"}${app.id}`;
  const unknown = findUnknownFields("PUT", path, body);
  const single = { ...request, path, unknownFields: unknown.length > 0 ? unknown : undefined };
  if (app.pod) announcePod(turn, single, isNew ? "pod_created_event" : "pod_updated_event", { ...app, pod: app.pod });
  else announceApp(turn, single, app);
}
