import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { jobsInOrder, jobProblems } from "./jobs-in-order.ts";
import type { Definition } from "./read-definitions.ts";
import { routeOf } from "./route-of.ts";

function job(id: string, ...dependencies: readonly string[]): Definition {
  const value = { id, run: {}, dependencies: dependencies.map((one) => ({ id: one })) };
  return { file: `${id}.json`, text: JSON.stringify(value), route: routeOf(value) };
}
const app: Definition = { file: "app.json", text: '{"id":"/web"}', route: routeOf({ id: "/web" }) };

test("orders jobs after their dependencies and keeps the order of all other definitions", () => {
  const order = jobsInOrder([job("a", "c"), app, job("b"), job("c", "b"), job("x", "y"), job("y", "x")]);
  expect(order.map(({ file }) => file)).toEqual(["b.json", "c.json", "a.json", "app.json", "y.json", "x.json"]);
});

test("reports a dependency that exists neither in the files nor in Marathon", async () => {
  const url = await serve((request, response) => {
    response.writeHead(request.url === "/v1/jobs/there" ? 200 : 404).end("{}");
  });
  expect(await jobProblems([app, job("a", "b", "there", "missing"), job("b")], url)).toEqual([
    "a.json: the job depends on job missing, which does not exist",
  ]);
});

test("reports a cycle before any job is sent, including a cycle through a stored job", async () => {
  const url = await serve((_request, response) => response.end('{"id":"stored","dependencies":[{"id":"a"}]}'));
  expect(await jobProblems([job("a", "stored"), job("b", "a")], url)).toEqual(["a.json: the dependencies of job a form a cycle"]);
});

test.each([[[null]], [[7, [], { id: null }, { id: 7 }, { id: {} }, { id: "" }, { id: "\ud800" }]], ["a"], [null]])(
  "the invalid dependencies %j are left for Marathon to report",
  async (dependencies) => {
    const value = { id: "j", run: {}, dependencies };
    const definition = { file: "j.json", text: JSON.stringify(value), route: routeOf(value) };
    const url = await serve((_request, response) => response.writeHead(404).end("{}"));
    expect([jobsInOrder([definition]), await jobProblems([definition], url)]).toEqual([[definition], []]);
  },
);
