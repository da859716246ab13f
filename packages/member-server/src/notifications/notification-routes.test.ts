import { channelWarnings, clusterProblems, visibleTo } from "@mesolite/membership";
import { expect, test } from "vitest";
import { notificationRoutes } from "./notification-routes.ts";

test("the subject of a problem is escaped in its series", async () => {
  const notifier = { problems: async () => [{ kind: "diskLow", subject: 'a"\\\n' }] };
  const { body } = await notificationRoutes.getProblemMetrics({}, {}, { notifier });
  expect(body).toContain(String.raw`mesolite_problem{kind="diskLow",id="a\"\\\n"} 1`);
});

test.each([
  ["admin", [], "bank-json shop-json"],
  ["viewer", [], "bank-json shop-json"],
  ["deployer", ["/shop"], "shop-json"],
  ["framework", ["/data"], ""],
])("the %s of %j gets the alerts about the channels %j", async (role, groups, expected) => {
  const channels = ["bank", "shop"].map((team) => ({ name: `${team}-json`, team, failure: { sinceMs: 0, error: "" } }));
  const context = { notifier: { problems: async () => clusterProblems({ warnings: [] }, channels) } };
  const responses = [
    await notificationRoutes.listProblems({}, { role, groups }, context),
    await notificationRoutes.getProblemMetrics({}, { role, groups }, context),
    visibleTo({ role, groups }, channelWarnings({ notifications: { channels } })),
  ];
  for (const response of responses) expect([...new Set(JSON.stringify(response).match(/\w+-json/g))].join(" ")).toBe(expected);
});
