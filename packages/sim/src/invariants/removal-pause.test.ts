import { defaultMasterFlags } from "@mesolite/master";
import { expect, test } from "vitest";
import { PausedRemovals, type PauseView } from "./removal-pause.ts";

/** Marks agent `a` unreachable in a cluster of three, in which the given agents are missing. */
function removeWhile(missing: readonly string[]): void {
  const agents = new Map(
    ["a", "b", "c"].map((id) => [id, { connected: true, missingSinceMs: missing.includes(id) ? 1 : undefined }]),
  );
  const unreachableAgents = new Map<string, unknown>();
  const flags = { ...defaultMasterFlags, agentRemovalPauseThreshold: 0.3 };
  const state = { agents, recoveredAgents: new Map(), unreachableAgents, flags } as unknown as PauseView;
  const check = new PausedRemovals();
  check.stepped(state, "probeDue");
  agents.delete("a");
  unreachableAgents.set("a", {});
  check.stepped(state, "removalDue");
}

test("a removal is a violation while two of three agents are missing, but not while one is", () => {
  expect(() => removeWhile(["a", "b"])).toThrow(/agent a was marked unreachable/);
  expect(() => removeWhile(["a"])).not.toThrow();
});
