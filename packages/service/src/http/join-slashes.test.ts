import { expect, test } from "vitest";
import { joinSlashes } from "./join-slashes.ts";

test.each([
  ["//state", "/state"],
  ["/master///state//", "/master/state/"],
  ["//files//read?path=//slave//log", "/files/read?path=//slave//log"],
  ["/state?a=//", "/state?a=//"],
  ["/", "/"],
])("normalizes %s to %s", (url, expected) => {
  const seen: unknown[] = [];
  joinSlashes((request) => seen.push(request.url))({ url } as never, {} as never);
  expect(seen).toEqual([expected]);
});
