import { expect, it } from "vitest";
import { idProblem } from "./id-problem.ts";

it.each(["a", "...", "a b", "ä", "x".repeat(255)])("accepts the ID %j", (id) => {
  expect(idProblem(id)).toBeUndefined();
});

it.each([
  ["", "must not be empty"],
  ["x".repeat(256), "longer than 255"],
  [".", "'.' is not allowed"],
  ["..", "'..' is not allowed"],
  ["a/b", "'a/b' contains a slash"],
  ["a\\b", "a backslash"],
  ["a\nb", "'a\\nb' contains"],
  ["\u007f", "a control character"],
])("rejects the ID %j: %s", (id, problem) => {
  expect(idProblem(id)).toContain(problem);
});
