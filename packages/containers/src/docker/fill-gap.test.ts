import { expect, test } from "vitest";
import { withoutOverlap } from "./fill-gap.ts";

test.each([
  ["the stream is empty", "1\n2\n", "", "1\n2\n"],
  ["the stream starts after the log", "1\n2\n", "3\n", "1\n2\n"],
  ["the stream is ahead of the log", "1\n2\n", "2\n3\n", "1\n"],
  ["the log is ahead of the stream", "1\n2\n3\n", "2\n", "1\n"],
  ["the stream starts within a line", "first half, second half\n", "second half\nnext", "first half, "],
])("the engine's log is joined to the attached stream when %s", (_name, logged, live, expected) => {
  expect(withoutOverlap(Buffer.from(logged), Buffer.from(live)).toString()).toBe(expected);
});
