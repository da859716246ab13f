import { marathonStorage } from "@mesolite/wire";
import type { GroupNode } from "../runspec/root.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { msOfOldTime } from "./old-values.ts";

/** One stored version of the root group. It refers to apps and pods by ID and version. */
export interface OldRoot {
  readonly versionMs: number;
  readonly groups: readonly GroupNode[];
  /** Both apps and pods, which share one ID namespace. */
  readonly apps: readonly OldReference[];
}

export interface OldReference {
  readonly id: string;
  readonly versionMs: number;
}

/**
 * @param sameGroup returns one shared object for all equal groups, because the contents of root groups are compared by reference
 * @throws WireError if the bytes are not a valid group
 */
export function readOldRoot(bytes: Uint8Array, sameGroup: (group: GroupNode) => GroupNode): OldRoot {
  const root = marathonStorage.Group.decode(bytes);
  const groups: GroupNode[] = [];
  const apps: OldReference[] = [];
  const visit = (group: marathonStorage.Group): void => {
    const node = {
      id: idOfSafePath(group.id),
      dependencies: (group.dependencies ?? []).map(idOfSafePath),
      version: timestampOf(msOfOldTime(group.version) ?? 0),
      enforceRole: group.enforce_role ?? false,
    };
    groups.push(sameGroup(node));
    for (const reference of [...(group.apps ?? []), ...(group.pods ?? [])]) apps.push(referenceOf(reference));
    group.groups?.forEach(visit);
  };
  visit(root);
  return { versionMs: msOfOldTime(root.version) ?? 0, groups, apps };
}

function referenceOf({ id, version }: marathonStorage.Group_Reference): OldReference {
  return { id: idOfSafePath(id), versionMs: msOfOldTime(version) ?? 0 };
}

/** "a_b" -> "/a/b"; "" -> "/". */
export function idOfSafePath(text: string): string {
  return `/${text.split("_").filter(Boolean).join("/")}`;
}
