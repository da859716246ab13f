import { expect, test } from "vitest";
import { quorumWarning } from "./quorum-warning.ts";

test.each([
  ["master", 2, 2, true],
  ["master", 2, 3, true],
  ["master", 3, 3, false],
  ["master", 1, 1, false],
  ["agent", 2, 2, false],
])("draining a %s with %i of %i voters warns: %s", (role, available, voters, warns) => {
  const status = { machines: [{ name: "a", role, report: {} }], quorum: { isManaged: true, voters, available } };
  expect(quorumWarning(status, "a") !== undefined).toBe(warns);
});
