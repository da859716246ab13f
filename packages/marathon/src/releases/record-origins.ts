import { volumesOf } from "../objections/hidden-data.ts";
import type { Projects } from "../objections/reviewed-change.ts";
import { maskedFieldsOf } from "../objections/variables.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import { parentId } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { maxMaskedFields, type ServiceOrigin } from "../state/service-origins.ts";
import type { Turn } from "../turn.ts";

/** Every CI job may have a new directory. */
const maxIds = 40;

/** Prepares to record the files of a release's services, and to forget the removed services whose volumes are gone. */
export function* prepareOrigins(
  state: MarathonState,
  caller: Caller,
  projects: Projects,
  after: Root,
): Sliced<(turn: Turn) => void> {
  const records: ServiceOrigin[] = [];
  for (const [groupId, { services, namedBy, checkout, repository }] of projects) {
    for (const [id, { file, inputs }] of Object.entries(services)) {
      yield 1 + inputs.length / 10;
      const app = after.apps.get(id);
      // A request that changes no definition has not needed any permission.
      const action = state.root.apps.has(id) ? "update_apps" : "create_apps";
      if (!app || parentId(id) !== groupId || forbidden(state, caller, action, id)) continue;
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
    for (const record of records) turn.state.origins.put(turn, record);
    for (const id of obsolete) turn.state.origins.delete(turn, id);
  };
}

function withIds(ids: readonly string[], known: readonly string[] = []): readonly string[] {
  return [...new Set([...known, ...ids])].slice(-maxIds);
}
