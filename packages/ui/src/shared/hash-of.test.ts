import { createMemoryHistory, createRootRoute, createRoute, createRouter } from "@tanstack/react-router";
import { expect, test } from "vitest";
import { hashOf } from "./hash-of.ts";

const cases = [
  { to: "/" },
  { to: "/apps/$appId", params: { appId: "/group/web" } },
  { to: "/apps/$appId", params: { appId: "/group/a b+c&d#e%f" } },
  { to: "/agents/$agentId/tasks/$taskId", params: { agentId: "a-S1", taskId: "ü.1" } },
  { to: "/apps/$appId", params: { appId: "web" }, search: { tab: "logs", path: "a/b c&d.log", number: "12" } },
];

test.each(cases)("formats $to with $params and $search exactly as the router does", ({ to, params, search }) => {
  const root = createRootRoute();
  const routes = [...new Set(cases.map((one) => one.to))].map((path) => createRoute({ getParentRoute: () => root, path }));
  const router = createRouter({ routeTree: root.addChildren(routes), history: createMemoryHistory() });
  const { href } = router.buildLocation({ to, params, search } as never);
  expect(hashOf(to, params, search)).toBe(`#${href}`);
});
