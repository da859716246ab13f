import { expect, onTestFinished, test, vi } from "vitest";
import { setSecret, withoutBreak } from "./secrets.ts";

test.for([
  ["hunter2\n", "hunter2"],
  ["hunter2", "hunter2"],
  ["", ""],
  ["-----BEGIN\nEND-----\n", "-----BEGIN\nEND-----\n"],
  ["two\nlines", "two\nlines"],
])("the value %j is sent as %j", ([typed, sent]) => {
  expect(withoutBreak(typed!)).toBe(sent);
});

test.for([
  ["shop/db", "../v2/secrets/shop/db"],
  ["/shop/db ", "../v2/secrets/shop/db"],
  ["a b?force=true", "../v2/secrets/a%20b%3Fforce%3Dtrue"],
])("the secret %j is sent to %s", async ([name, path]) => {
  onTestFinished(() => void vi.unstubAllGlobals());
  const fetched = vi.fn(async () => Response.json({}));
  vi.stubGlobal("fetch", fetched);
  await setSecret(name!, "value");
  expect(fetched).toHaveBeenCalledWith(path, expect.anything());
});
