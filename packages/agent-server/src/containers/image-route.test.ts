import { expect, test } from "vitest";
import { Viewer } from "@mesolite/http-api";
import { imageRoute } from "./image-route.ts";

test.each([
  ['{"image":"registry:5000/a/b:1","pull":"never"}', 200],
  ['{"image":"a/../b","pull":"never"}', 400],
  ['{"image":"a","pull":true}', 400],
  ['{"image":"a","pull":"always","pullConfig":{}}', 400],
  ["null", 400],
  ["{", 400],
])("the query %s gets the status %d", async (body, status) => {
  const request = { readBody: async () => Buffer.from(body) };
  expect(await imageRoute(request, new Viewer(), async () => ({ state: "missing" }))).toMatchObject({ status });
});
