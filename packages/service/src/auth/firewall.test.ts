import type { IncomingMessage } from "node:http";
import { routes } from "@mesolite/master";
import { createLogger } from "@mesolite/runtime";
import { expect, test, vi } from "vitest";
import { disabledEndpoints, firewall, guards } from "./firewall.ts";

const rules = (...paths: string[]): string => JSON.stringify({ disabled_endpoints: { paths } });
const log = createLogger({ program: "test", quiet: true });

function statusOf(url: string, ...paths: string[]): number {
  const guard = firewall(disabledEndpoints("master", rules(...paths), routes, log), routes);
  return guard({ url } as IncomingMessage)?.status ?? 200;
}

test.each([
  ["/master/state", 403],
  ["/state", 403],
  ["/state.json?jsonp=f", 403],
  ["/master/state/", 403],
  ["/%73tate", 403],
  ["/state-summary", 200],
  ["/", 200],
])("with /master/state disabled, %s returns %i", (url, status) => {
  expect(statusOf(url, "/master/state")).toBe(status);
});

test("does not disable a separate endpoint below a disabled one", () => {
  expect(statusOf("/api/v1/scheduler", "/master/api/v1")).toBe(200);
  expect(statusOf("/api/v1", "/master/api/v1")).toBe(403);
  expect(statusOf("/quota/web", "/quota")).toBe(403);
});

test("the response names the endpoint, and the first guard that rejects provides it", () => {
  const [open, closed] = [firewall([], routes), firewall(["/state"], routes)];
  const guard = guards(undefined, open, closed);
  expect(guard({ url: "/state" } as IncomingMessage)).toMatchObject({ status: 403, body: "Endpoint '/state' is disabled" });
  expect(guard({ url: "/slaves" } as IncomingMessage)).toBeUndefined();
});

test("warns about a path that is not an endpoint, and rejects invalid JSON", () => {
  const warn = vi.spyOn(log, "warn").mockImplementation(() => {});
  disabledEndpoints("master", rules("/stat"), routes, log);
  expect(warn).toHaveBeenCalledWith("--firewall_rules: /stat is not an endpoint of the master; /help lists the endpoints");
  warn.mockRestore();
  expect(() => disabledEndpoints("master", "/state", routes, log)).toThrow(
    /^master: --firewall_rules: expected JSON such as \{"disabled_endpoints"/,
  );
});
