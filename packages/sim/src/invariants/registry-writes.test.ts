import { describe, expect, test } from "vitest";
import { type RegistryView, RegistryWrites } from "./registry-writes.ts";

function view(...[admitted, unreachable = [], gone = []]: string[][]): RegistryView {
  const byId = (ids: readonly string[] = []): Map<string, object> => new Map(ids.map((id) => [id, { id }]));
  const rest = { recoveredAgents: byId([]), unreachableAgents: byId(unreachable), goneAgents: byId(gone) };
  return { agents: byId(admitted), ...rest } as unknown as RegistryView;
}

/** Simulates a master that started with an empty registry, changed it to `seen`, and made that externally visible. */
function after(seen: RegistryView): RegistryWrites {
  const writes = new RegistryWrites();
  writes.recovered(view([]));
  writes.stepped(seen);
  writes.acted(seen);
  return writes;
}

describe("the registry: forged histories", () => {
  test("detects an admitted agent that is lost", () => {
    expect(() => after(view(["a", "b"])).recovered(view(["a"]))).toThrow(
      /agent b was admitted in externally visible state, but is unknown after/,
    );
  });

  test("detects an unreachable agent that is recovered as admitted", () => {
    expect(() => after(view([], ["a"])).recovered(view(["a"]))).toThrow(/agent a was unreachable .* is admitted after a crash/);
  });

  test("detects a gone agent that returns", () => {
    const writes = after(view([], [], ["a"]));
    writes.stepped(view(["a"]));
    expect(() => writes.acted(view(["a"]))).toThrow(/agent a was marked gone, but is admitted/);
    expect(() => after(view([], [], ["a"])).recovered(view([], ["a"]))).toThrow(
      /agent a was gone .* is unreachable after a crash/,
    );
  });

  test("detects an unexplained change next to an uncertain one", () => {
    const writes = after(view(["a", "b"]));
    writes.stepped(view(["a"], ["b"]));
    expect(() => writes.recovered(view([], ["a", "b"]))).toThrow(/agent a was admitted/);
  });
});

test("a change that was not yet externally visible may or may not be persisted", () => {
  for (const recovered of [view(["a"]), view([], ["a"])]) {
    const writes = after(view(["a"]));
    writes.stepped(view([], ["a"]));
    writes.recovered(recovered);
    writes.recovered(recovered);
  }
});

test("a gone agent may return after the master has forgotten it", () => {
  const writes = after(view([], [], ["a"]));
  writes.stepped(view([]));
  writes.stepped(view(["a"]));
  writes.acted(view(["a"]));
  writes.stepped(view([], [], ["a"]));
  writes.acted(view([], [], ["a"]));
  writes.stepped(view(["a"]));
  expect(() => writes.acted(view(["a"]))).toThrow(/agent a was marked gone/);
});
