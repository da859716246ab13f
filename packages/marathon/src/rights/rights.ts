/** Who may see and change which apps and groups, by their ids: the rules of `--acls`. */
import { type AclAction, denialMessage, refusalText, Viewer } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import { isRunSpecId } from "../runspec/job/run-spec.ts";
import { ancestorsOf, parentId } from "../runspec/path-id.ts";
import { newRoot, type Root } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Who asks; nobody knows where nobody has to log in. */
export interface Visitor {
  readonly principal?: string | undefined;
}

type Ruled = Pick<MarathonState, "config">;

/** What somebody sees of the tree: whether an app, or a group itself, is shown. */
export type Sees = (id: string) => boolean;

/** Remembers what the rules say: a subscriber of events may be asked for all apps of a deployment with each of its steps. */
export function viewOf({ config: { acls } }: Ruled, { principal }: Visitor): Sees {
  if (!acls) return () => true;
  const viewer = new Viewer(acls, principal);
  return (id) => viewer.may("view_apps", ruledId(id));
}

/** The id that rules are checked against: a run of a job has that of the job. */
export function ruledId(id: string): string {
  return isRunSpecId(id) ? parentId(id) : id;
}

/** Refuses a caller from whom any app could be hidden. */
export function forbiddenToViewAll(state: Ruled, visitor: Visitor): Forbidden | undefined {
  const named = (state.config.acls?.rules.view_apps ?? []).flatMap(({ objects }) => (typeof objects === "string" ? [] : objects));
  const sees = viewOf(state, visitor);
  if (["/%", ...named].every((id) => id === "/" || sees(id))) return undefined;
  return { kind: "forbidden", message: denialMessage({ principal: visitor.principal, action: "view_apps", object: "/%" }) };
}

/** A root with what somebody may see. A group around that is there, too. */
export function seenOf(state: Ruled, root: Root, visitor: Visitor): Root {
  if (!state.config.acls) return root;
  const sees = viewOf(state, visitor);
  const apps = new Map([...root.apps].filter(([id]) => sees(id)));
  const shown = [...apps.keys(), ...[...root.groups.keys()].filter(sees)];
  const around = new Set(["/", ...shown, ...shown.flatMap(ancestorsOf)]);
  return newRoot({ version: root.version, apps, groups: new Map([...root.groups].filter(([id]) => around.has(id))) });
}

export type MarathonAction = Extract<AclAction, `${string}_apps` | `${string}_marathon`>;

/** To the rules a secret is like an app of the same name: `eng/db` is `/eng/db`. */
export function secretPath(name: string): string {
  return `/${name}`;
}

/** Undefined: the rules allow it. @param object an app's or group's id, or a part of Marathon */
export function forbidden(
  { config: { acls } }: Ruled,
  { principal }: Visitor,
  action: MarathonAction,
  object: string,
): Forbidden | undefined {
  const message = acls && refusalText(acls, { principal, action, object });
  return message === undefined ? undefined : { kind: "forbidden", message };
}
