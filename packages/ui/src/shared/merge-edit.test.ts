import { expect, test } from "vitest";
import { mergeEdit } from "./merge-edit.ts";

const [a, b, c] = ["a", "b", "c"].map((name) => ({ name }));

test.each<[string, unknown, unknown, unknown, unknown]>([
  ["the user's value wins a conflict", { mem: 1 }, { mem: 2 }, { mem: 3 }, { mem: 2 }],
  ["removing the last entry keeps a new one", { env: { A: 1 } }, {}, { env: { A: 1, B: 2 } }, { env: { B: 2 } }],
  ["two first entries are both kept", {}, { env: { A: 1 } }, { env: { B: 2 } }, { env: { A: 1, B: 2 } }],
  ["a removed object stays removed", { check: { path: "/" } }, {}, { check: { path: "/up" } }, {}],
  ["an item that both add appears once", [a], [a, b], [a, { ...b, port: 1 }], [a, { ...b, port: 1 }]],
  ["an item is found by its name", [a, b], [a, { ...b, mem: 1 }], [c, { ...b, cpus: 2 }], [c, { ...b, mem: 1, cpus: 2 }]],
  ["an edited item returns", [a, b], [a, { ...b, mem: 1 }], [a], [a, { ...b, mem: 1 }]],
  ["an insertion keeps its place", ["-a", "x"], ["-a", "-b", "x"], ["-v", "-a", "x"], ["-v", "-a", "-b", "x"]],
  ["the user's order wins", [a, b], [b, a], [a, b, c], [b, a]],
])("%s", (_, base, edited, latest, merged) => {
  expect(mergeEdit(base, edited, latest)).toEqual(merged);
});
