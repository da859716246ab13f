import { expect, test } from "vitest";
import type { VersionHealth } from "../api.ts";
import { defaultVersion } from "./default-version.ts";

test.for<[VersionHealth[], string, string | undefined]>([
  [["healthy", "unknown", "never", "healthy"], "4", "1"],
  [["healthy", "healthy", "healthy"], "3", "2"],
  [["unknown", "never", "healthy"], "3", "1"],
  [["never", "never", "healthy"], "3", "2"],
  [["healthy", "healthy", "healthy"], "2", "1"],
  [["healthy", "never"], "1", "2"],
  [["healthy"], "1", undefined],
])("with the history %j and the current version %s, version %s is preselected", ([oldestFirst, current, expected]) => {
  const versions = oldestFirst.map((health, i) => ({ version: String(i + 1), health })).toReversed();
  expect(defaultVersion(versions, current)?.version).toBe(expected);
});
