import { expect, test } from "vitest";
import { notificationRoutes } from "./notification-routes.ts";

test("the subject of a problem is escaped in its series", async () => {
  const notifier = { problems: async () => [{ kind: "diskLow", subject: 'a"\\\n' }] };
  const { body } = await notificationRoutes.getProblemMetrics({}, {}, { notifier });
  expect(body).toContain(String.raw`mesolite_problem{kind="diskLow",id="a\"\\\n"} 1`);
});
