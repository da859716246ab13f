import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";

test("sends the current roles to the master after reconnecting, because the client may have subscribed with stale ones", () => {
  const c = cluster(1);
  const before = c.calls.length;
  c.disconnect();
  c.advance(5_000);
  const update = c.calls.slice(before).find(({ type }) => type === "UPDATE_FRAMEWORK");
  expect(update?.update_framework?.framework_info.roles).toEqual(["*"]);
});
