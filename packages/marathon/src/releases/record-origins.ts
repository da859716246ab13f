import type { ProjectOrigin } from "@mesolite/api";
import { volumesOf } from "../objections/hidden-data.ts";
import type { Projects } from "../objections/reviewed-change.ts";
import { maskedFieldsOf } from "../objections/variables.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import { parentId } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ProjectSettings, StoredProject } from "../state/project-state.ts";
import { maxMaskedFields, type ServiceOrigin } from "../state/service-origins.ts";
import type { Turn } from "../turn.ts";

/** Every CI job may have a new directory. */
const maxIds = 40;

/** Returns what a release records about its project. @param project the record before the release */
function recordedBy({ sources, revision }: ProjectOrigin, project: StoredProject | undefined): ProjectSettings {
  return { sources: sources ?? project?.sources, revision };
}

/** Prepares to record a release's projects and the files of their services, and to forget the removed services whose volumes are gone. */
export function* prepareOrigins(
  state: MarathonState,
  caller: Caller,
  projects: Projects,
  after: Root,
): Sliced<(turn: Turn) => void> {
  // A request that changes no definition has not needed any permission.
  const mayChange = (id: string): boolean =>
    !forbidden(state, caller, state.root.apps.has(id) ? "update_apps" : "create_apps", id);
  const records: ServiceOrigin[] = [];
  const settings = new Map<string, ProjectSettings>();
  for (const [groupId, origin] of projects) {
    const { services, namedBy, checkout, repository } = origin;
    const project = state.projects.get(groupId);
    if (project?.services.every(mayChange) ?? true) settings.set(groupId, recordedBy(origin, project));
    yield (project?.services.length ?? 0) / 10;
    for (const [id, { file, inputs }] of Object.entries(services)) {
      yield 1 + inputs.length / 10;
      const app = after.apps.get(id);
      if (!app || parentId(id) !== groupId || !mayChange(id)) continue;
      const old = state.origins.get(id)?.source;
      const source = {
        file,
        namedBy: namedBy === "command" ? (old?.namedBy ?? namedBy) : namedBy,
        checkouts: withIds(checkout, old?.checkouts),
        repositories: withIds(repository === undefined ? [] : [repository], old?.repositories),
        inputs: inputs.map((input) => (input.kind === "file" ? { ...input, fields: undefined } : input)),
        maskedFields: maskedFieldsOf(state, app, inputs).slice(0, maxMaskedFields),
      };
      records.push({ id, source });
    }
  }
  const obsolete: string[] = [];
  for (const { id, removed } of state.origins.all()) {
    const isGone = !state.root.apps.has(id) && !after.apps.has(id);
    if (isGone && !removed?.mounts.some((mount) => volumesOf(state, mount).length > 0)) obsolete.push(id);
    yield 0.05;
  }
  return (turn) => {
    for (const [id, recorded] of settings) turn.state.projects.update(turn, id, recorded);
    for (const record of records) turn.state.origins.put(turn, record);
    for (const id of obsolete) turn.state.origins.delete(turn, id);
  };
}

function withIds(ids: readonly string[], known: readonly string[] = []): readonly string[] {
  return [...new Set([...known, ...ids])].slice(-maxIds);
}
