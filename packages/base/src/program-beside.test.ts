import { expect, test } from "vitest";
import { programBeside } from "./program-beside.ts";

test("resolves a program next to its caller, and to the compiled file if the caller is a source file", () => {
  const places = ["file:///m/dist/main.js", "file:///src/m/packages/a/dist/x/y.js", "file:///src/m/packages/a/src/x/y.ts"];
  expect(places.map((place) => programBeside(place, "child"))).toEqual([
    "file:///m/dist/child.js",
    "file:///src/m/packages/a/dist/x/child.js",
    "file:///src/m/packages/a/dist/x/child.js",
  ]);
});
