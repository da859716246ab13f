import { MarathonClient } from "@mesolite/client";
import { afterEach, expect, test, vi } from "vitest";
import { clientOptions, errorText } from "./http.ts";
import { prefetch } from "./prefetch.ts";
import { sandboxProblem } from "./sandbox-problem.tsx";

const client = new MarathonClient(clientOptions(".."));
afterEach(() => void vi.unstubAllGlobals());

function errorOf(body: string, init: ResponseInit = { status: 422 }): Promise<Error> {
  vi.stubGlobal("fetch", async () => new Response(body, init));
  return client.connection.get<never>("/v2/apps").catch((error: Error) => error);
}

test("shows Marathon's message and a line for each field", async () => {
  const details = [
    { path: "/id", errors: ["bad", "worse"] },
    { path: "/cpus", errors: ["negative"] },
  ];
  const text = async (body: object): Promise<string> => errorText(await errorOf(JSON.stringify(body)));
  expect(await text({ message: "Object is not valid", details })).toBe("Object is not valid\n/id: bad, worse\n/cpus: negative");
  expect(await text({ message: "Invalid JSON", details: "line 1" })).toBe("Invalid JSON\nline 1");
  expect(await text({ message: "locked", deployments: [{ id: "x" }] })).toBe("locked");
});

test("shows a plain-text error, or the status if the body is empty", async () => {
  expect(errorText(await errorOf("Which file?\n"))).toBe("Which file?");
  expect(errorText(await errorOf(""))).toBe("HTTP status 422");
  expect(errorText(await errorOf("{}"))).toBe("{}");
});

test("reports that the server did not respond", async () => {
  vi.stubGlobal("fetch", () => Promise.reject(new TypeError("Failed to fetch")));
  expect(await client.info().catch(errorText)).toMatch(/^The server did not respond/);
});

test("a write has the CSRF header and returns the server's warnings", async () => {
  const headers = { Warning: '299 - "unknown field /a, b", 299 - "unknown field /c"' };
  const fetched = vi.fn(async () => new Response("{}", { headers }));
  vi.stubGlobal("fetch", fetched);
  const { warnings } = await client.write("POST", "/v2/apps", { body: { memory: 1 } });
  expect(warnings).toEqual(["unknown field /a, b", "unknown field /c"]);
  const request = { method: "POST", body: '{"memory":1}', headers: expect.objectContaining({ "X-Mesolite-Page": "1" }) };
  expect(fetched).toHaveBeenCalledWith("../v2/apps", expect.objectContaining(request));
});

test("a prefetched response is used once", async () => {
  let requests = 0;
  vi.stubGlobal("fetch", async () => Response.json({ queue: [++requests] }));
  void prefetch("../v2/queue");
  expect([await client.queue.list(), await client.queue.list()]).toEqual([[1], [2]]);
});

test("an unknown agent is distinguished from a missing sandbox by the error code", async () => {
  const title = async (headers: Record<string, string>): Promise<string> =>
    sandboxProblem(await errorOf("Any wording", { status: 404, headers }), true).what;
  expect(await title({ "Mesolite-Error-Code": "agentNotFound" })).toBe("The agent is not registered");
  expect(await title({})).toBe("There is no sandbox");
});
