import { expect, it } from "vitest";
import type { ApiRequest } from "./request.ts";
import { textReply } from "./http-reply.ts";
import { handleRoute, nearestRoute, read, route, routeTable } from "./table.ts";

const busy = { gate: (_request: ApiRequest, isBusy: boolean) => (isBusy ? textReply(503, "later") : undefined) };
const table = routeTable(
  "daemon",
  {
    "/state": read("All of it.", (isBusy: boolean) => `{"busy":${isBusy}}`, busy),
    "/quota": route("Who may have how much.", {
      GET: () => textReply(200, "all"),
      PUT: (_request, _context, below) => textReply(200, below),
    }),
  },
  { "/version": read("Which.", () => ["[1,", "2]"]) },
  ["/state"],
);

function ask(method: string, path: string, isBusy = false): string | undefined {
  const found = nearestRoute(table, path);
  const request = { method, path, url: path, query: new Map(), headers: {}, body: new Uint8Array(0), requestId: "r" };
  const answer = found && handleRoute(found, request, isBusy);
  return answer && `${answer.status} ${[...(answer.body as Iterable<string>)].join("")}`;
}

it("routes a daemon's own paths with and without the process prefix, and legacy paths with .json", () => {
  const paths = ["/state", "/state.json", "/daemon/state", "/daemon/state.json", "/quota", "/daemon/quota", "/version", "/help"];
  expect(new Set(table.keys())).toEqual(new Set(paths));
});

it("matches the longest route prefix and passes the rest of the path to the handler", () => {
  expect(ask("GET", "/version//")).toBe("200 [1,2]");
  expect(ask("PUT", "/daemon/quota/a/b/")).toBe("200 /a/b");
  expect(ask("GET", "/versions")).toBeUndefined();
  expect(ask("GET", `/state${"/x".repeat(10_000)}`)).toBe('200 {"busy":false}');
});

it("checks the gate before the method", () => {
  expect(ask("DELETE", "/state", true)).toBe("503 later");
  expect(ask("DELETE", "/state")).toBe('200 {"busy":false}');
  expect(ask("DELETE", "/quota", true)).toBe(
    "405 405 Method Not Allowed. Expecting one of { 'GET', 'PUT' }, but received 'DELETE'.",
  );
});

it("lists each route once in /help, with its methods", () => {
  const lines = ask("GET", "/help")?.match(/^\*.*/gm);
  expect(lines).toEqual([
    "* `GET, PUT /daemon/quota`: Who may have how much.",
    "* `/daemon/state`: All of it.",
    "* `/version`: Which.",
  ]);
});
