import type { Group } from "@mesolite/api";
import { must } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { isPod, type PodAsApp } from "../runspec/kinds.ts";
import { appsWithin, byParent, type GroupNode, type Root } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type AppEmbed, appInfoText, parseAppEmbed } from "./app-info.ts";
import { arrayPieces } from "./json-pieces.ts";
import { podStatus } from "./pod-status.ts";

export interface GroupEmbed {
  readonly apps: boolean;
  readonly groups: boolean;
  readonly pods: boolean;
  readonly app: ReadonlySet<AppEmbed>;
}

/**
 * Parses `?embed=` for a group. By default, the response includes apps, groups and pods. If the client lists embeds, the response
 * includes exactly those.
 */
export function parseGroupEmbed(values: readonly string[], showsOutput: boolean): GroupEmbed {
  const app = parseAppEmbed(values, ["group.apps.", "apps.", "app."], showsOutput);
  const named = (name: string): boolean => values.includes(`group.${name}`);
  const isDefault = !named("apps") && !named("groups") && !named("pods") && app.size === 0;
  return {
    apps: isDefault || named("apps") || app.size > 0,
    groups: isDefault || named("groups"),
    pods: isDefault || named("pods"),
    app,
  };
}

/**
 * Serializes an existing group and the requested embeds as chunks of JSON text. Children are found in one pass over all groups
 * and apps, regardless of the depth of the tree.
 */
export function groupPieces(
  state: MarathonState,
  root: Root,
  id: string,
  embed: GroupEmbed,
  readable: (app: App) => App,
  nowMs: number,
): Iterable<string> {
  const node = must(root.groups.get(id), id);
  const children = byParent(root.groups.values(), (group) => group.id);
  const within = appsWithin(root, id);
  const apps = byParent(
    within.filter((app) => !isPod(app)),
    (app) => app.id,
  );
  const pods = byParent(within.filter(isPod), (pod) => pod.id);
  const writeApp = (app: App): string => appInfoText(state, readable(app), embed.app, nowMs);
  const writePod = (pod: PodAsApp): string => JSON.stringify(podStatus(state, pod, nowMs));
  function* write(group: GroupNode): Generator<string> {
    const { dependencies, enforceRole } = group;
    yield "{";
    yield* field("id", [JSON.stringify(group.id)]);
    if (embed.apps) yield* field("apps", arrayPieces(apps.get(group.id) ?? [], writeApp));
    if (embed.groups) yield* field("groups", arrayPieces(children.get(group.id) ?? [], write));
    if (embed.pods) yield* field("pods", arrayPieces(pods.get(group.id) ?? [], writePod));
    const version = group.id === "/" ? root.version : group.version;
    yield JSON.stringify({ dependencies, version, enforceRole } satisfies Omit<Group, "id">).slice(1);
  }
  return write(node);
}

function* field(name: keyof Group, value: Iterable<string>): Generator<string> {
  yield `"${name}":`;
  yield* value;
  yield ",";
}
