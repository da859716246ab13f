import { draftOf, revertChange, type Root, rootOf } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Returns the root group at a past version by undoing all later changes, or undefined if that version is no longer stored. */
export function rootAt(state: MarathonState, version: string): Root | undefined {
  const index = state.rootVersions.findIndex((kept) => kept.version === version);
  if (index < 0) return undefined;
  const draft = draftOf(state.root, version, false);
  for (const { change } of state.rootVersions.slice(index + 1).reverse()) revertChange(draft, change);
  return rootOf(draft);
}
