/** Decides the mode and owner of a secret's file in a container. */
import { resolve } from "node:path";
import type { AppVolume } from "@mesolite/api";
import { pathOf, type Project } from "./load-project.ts";
import { optionalField } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import type { Mount } from "./read-mounts.ts";

const readableByAll: NonNullable<AppVolume["secretFile"]> = { mode: 0o444, uid: 0, gid: 0, followsUser: true };

/**
 * The local file counts only for a new mount, because its mode and owner differ between checkouts.
 * @throws InvalidValue
 */
export function secretFileOf(
  { node, target, access = {} }: Mount,
  declaration: Node,
  appId: string,
  project: Project,
): AppVolume["secretFile"] {
  const { statSecret, cluster, problems, workingDirectory } = project;
  if (!statSecret) return givenAccessOf(access);
  const local = optionalField(declaration, "file", (file) => statSecret(resolve(workingDirectory, pathOf(file))));
  const deployed = cluster?.apps
    .get(appId)
    ?.container?.volumes?.find((one) => one.containerPath === target && one.secret !== undefined);
  const base = deployed?.secretFile ?? local ?? readableByAll;
  const { mode = base.mode, uid = base.uid, gid = base.gid } = access;
  if (local && access.mode === undefined && isPrivate(local.mode) !== isPrivate(mode))
    problems.warn(node, `${target} keeps its deployed mode 0${mode.toString(8)}. To change it, set "mode" beside "source"`);
  return { mode: mode & 0o777, uid, gid, followsUser: base.followsUser === true && access.uid === undefined };
}

/** Returns undefined unless the entry of the service sets a mode or an owner. */
export function givenAccessOf({ mode, uid, gid }: Mount["access"] = {}): AppVolume["secretFile"] {
  if ((mode ?? uid ?? gid) === undefined) return undefined;
  return { mode: (mode ?? readableByAll.mode) & 0o777, uid: uid ?? 0, gid: gid ?? 0, followsUser: uid === undefined };
}

function isPrivate(mode: number): boolean {
  return (mode & 0o004) === 0;
}
