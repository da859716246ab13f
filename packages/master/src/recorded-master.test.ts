import { canonicalText } from "@mesolite/base";
import { expect, test } from "vitest";
import { recordedMaster } from "./recorded-master.ts";
import { defaultMasterFlags } from "./state/flags.ts";

// Private # fields cannot be read from outside, so a snapshot would silently lose them.
test.each(recordedMaster.classes.map((one) => [one.name, String(one)] as const))("%s has no # fields", (_, source) => {
  expect(source).toMatch(/^(abstract )?class /);
  expect(source).not.toMatch(/\bthis\.#|^\s*(static )?#/m);
});

test("the class names are unique", () => {
  const names = recordedMaster.classes.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});

test("a flag that is newer than a recording has its default in the replay, and leaves the digest unchanged", () => {
  const { maxCompletedFrameworks, ...recorded } = defaultMasterFlags;
  const [fromEvent, master] = [{ ...recorded }, recordedMaster.make()];
  recordedMaster.upgrade?.event(master, { kind: "started", flags: fromEvent });
  Object.assign(master.state, { flags: { ...recorded } });
  recordedMaster.upgrade?.state(master);
  for (const flags of [fromEvent as typeof defaultMasterFlags, master.state.flags]) {
    expect(flags.maxCompletedFrameworks).toBe(maxCompletedFrameworks);
    expect(canonicalText(flags)).toBe(canonicalText(recorded));
  }
});
