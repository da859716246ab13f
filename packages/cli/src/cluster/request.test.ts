import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { ask } from "./request.ts";

test.each([
  [403, "{\"message\":\"Principal 'ann' is not authorized for view_apps of '/ops'\"}", "Principal 'ann' is not authorized for"],
  [403, "Principal 'ann' is not authorized for view_flags\n", "Principal 'ann' is not authorized for view_flags"],
  [500, "disk full", "returned 500: disk full"],
])("an answer of %i with %s is one sentence", async (status, body, sentence) => {
  const url = await serve((_, response) => response.writeHead(status).end(body));
  const asked = await ask(`${url}/x`, "--master");
  expect(asked).toEqual({
    kind: "failed",
    ...(status === 403 && { lacksRight: true }),
    message: expect.stringMatching(/^[^\n{}]+$/),
  });
  expect(asked).toMatchObject({ message: expect.stringContaining(sentence) });
});
