import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { programWith } from "../commands.ts";
import { type HistoryOptions, showHistory } from "./history.ts";

const timestamp = "2026-12-01T08:00:00.250Z";
const created = { id: 1, timestamp, appId: "/shop/web", kind: "change", message: "Created", principal: "ann" };
const failed = {
  ...created,
  id: 2,
  kind: "failure",
  message: "Task failed on h1: \u001b[31mno\nway",
  principal: undefined,
  taskId: "shop_web.instance-ca76825c-0000-4000-8000-000000000000._app.2",
};
const restarts = { count: 7, lastAt: timestamp, isCrashing: true };

/** Runs a command against a mock Marathon that sends the given responses in order. A watch stops after the last one. */
async function run(
  command: "history" | "events",
  app: string | undefined,
  options: Partial<HistoryOptions>,
  ...responses: [number, object][]
) {
  const queries: string[] = [];
  const marathon = await serve((request, response) => {
    queries.push(decodeURIComponent(request.url?.split("?")[1] ?? ""));
    const [status, body] = responses.shift() ?? [500, {}];
    response.writeHead(status).end(JSON.stringify(body));
  });
  const [stdout, stderr] = [new PassThrough({ encoding: "utf8" }), new PassThrough({ encoding: "utf8" })];
  await showHistory(command, app, { marathon, ...options }, { stdout, stderr, wait: async () => responses.length > 0 });
  return { queries, out: String(stdout.read() ?? ""), err: String(stderr.read() ?? "") };
}

test("history prints the restart count, the authors, and the short IDs of failed tasks", async () => {
  const { out } = await run("history", "shop/web", {}, [200, { entries: [created, failed], restarts }]);
  expect(out.split("\n")).toEqual([
    "Restarts: 7, last at 2026-12-01T08:00:00Z (crashing)",
    "",
    "TIME                  KIND        TASK         EVENT",
    "2026-12-01T08:00:00Z  change      -            Created (by ann)",
    expect.stringMatching(/^2026-12-01T08:00:00Z {2}failure {5}ca76825c\.2 {3}Task failed on h1: no.{1,2}way$/),
    "",
  ]);
});

test("events names the app of each entry, and reports omitted entries", async () => {
  const { out, err } = await run("events", undefined, { limit: 1 }, [200, { entries: [created], hasMore: true }]);
  expect(out).toMatch(/^TIME +APP +KIND.*\n\S+ {2}\/shop\/web {2}change/);
  expect(err).toContain("Use --since or --limit");
});

test("--json prints the entries, and for history also the restarts", async () => {
  const response: [number, object] = [200, { entries: [created], restarts }];
  expect(JSON.parse((await run("events", "/shop/web", { json: true }, response)).out)).toEqual([created]);
  expect(JSON.parse((await run("history", "/shop/web", { json: true }, response)).out)).toEqual({ entries: [created], restarts });
});

test("a watch prints each entry once, and continues after a failover", async () => {
  const { queries, out, err } = await run(
    "events",
    undefined,
    { watch: true, json: true, kind: ["change", "failure"] },
    [200, { entries: [created] }],
    [500, { message: "no leader" }],
    [500, { message: "no leader" }],
    [200, { entries: [failed] }],
    [200, { entries: [] }],
  );
  expect(out).toBe(`${JSON.stringify(created)}\n${JSON.stringify(failed)}\n`);
  expect(queries).toEqual(["", "&after=1", "&after=1", "&after=1", "&after=2"].map((rest) => `kind=change&kind=failure${rest}`));
  expect(err.match(/Retrying/g)).toHaveLength(1);
});

test.each([
  [{ code: "appNotFound", message: "App '/x' does not exist" }, "No app, pod or group /x exists or has a history"],
  [{ message: "URI not found: /v2/history" }, "This Marathon keeps no history"],
])("the response %j is explained", async (body, message) => {
  await expect(run("history", "/x", {}, [404, body])).rejects.toThrow(message);
});

test.each([
  ["--since=yesterday", "Expected a duration"],
  ["--kind=failure,crash", "Expected one of change"],
  ["--limit=0", "Expected a number from 1"],
])("%s is rejected", async (option, message) => {
  const program = await programWith("events");
  for (const command of program.commands) command.exitOverride().configureOutput({ writeErr: () => {} });
  await expect(program.parseAsync(["events", option], { from: "user" })).rejects.toThrow(message);
});
