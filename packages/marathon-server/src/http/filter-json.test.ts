import type { FieldFilter } from "@mesolite/api/classic";
import { expect, test } from "vitest";
import { filterJson } from "./filter-json.ts";

const filter = new Map<string, FieldFilter | undefined>();
filter.set("id", undefined).set("labels", undefined).set("groups", filter);

test("removes the first, middle, last and only field of objects, wherever the text is split", () => {
  const [id, labels] = ['a\\"},{"x":[\\', { x: [1, { x: null }], y: "😀" }];
  const text = JSON.stringify([{ x: { id, groups: [{}] }, id, y: [id, 2], groups: [{ x: 1 }, {}, "x", { labels }], z: true }]);
  const expected = JSON.stringify([{ id, groups: [{}, {}, "x", { labels }] }]);
  for (let at = 0; at <= text.length; at++)
    expect([...filterJson([text.slice(0, at), text.slice(at)], filter)].join("")).toBe(expected);
  expect([...filterJson(text.split(""), filter)].join("")).toBe(expected);
});
