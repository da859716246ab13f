import { expect, test } from "vitest";
import { reasonIn } from "./call-tool.ts";
import { describeFetchError } from "./fetch-error.ts";

const failed = (code: string, message: string) => Object.assign(new Error(message), { code });

test.each([
  [failed("ENOSPC", "ENOSPC: no space left on device, write"), "the disk is full (ENOSPC: no space left on device, write)"],
  [failed("HPE_INVALID", "Parse Error"), "the response is not valid HTTP (Parse Error)"],
  [new AggregateError([failed("ECONNREFUSED", "connect ::1")]), "connection refused (connect ::1)"],
  [new Error("two\n lines"), "two lines"],
  [failed("EWHATEVER", ""), "EWHATEVER"],
])("%s", (error, expected) => {
  expect(describeFetchError(error)).toBe(expected);
});

test("a tool's error is its last meaningful line of output", () => {
  const tar = "tar: x: Cannot write: No space left on device\ntar: Exiting with failure status due to previous errors\n\n";
  expect([reasonIn(tar), reasonIn("\n")]).toEqual(["tar: x: Cannot write: No space left on device", undefined]);
});
