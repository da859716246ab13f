import type { ImageInspection } from "@mesolite/api";
import { expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";

function convert(a: string, b = "", cluster?: Surroundings["cluster"]) {
  const { project, problems } = converted(`services:\n  a: { image: a, ${a} }\n  b: { image: b, ${b} }`, { cluster });
  const [first = {}, second = {}] = project?.group.apps ?? [];
  return { a: first, b: second, problems };
}

function clusterWith(inspection: ImageInspection): NonNullable<Surroundings["cluster"]> {
  return { apps: new Map(), volumes: [], images: new Map([["/shop/a", inspection]]) };
}

const awaits = "depends_on: { a: { condition: service_completed_successfully } }";
const healthCheck = { test: ["CMD", "check", "it's"], intervalSeconds: 7, retries: 5 };
const checked = clusterWith({ state: "found", image: { id: "1", volumes: [], ports: [], healthCheck } });

test.each([
  ["", "", "untilDone", undefined],
  ["restart: no", "", "untilDone", 0],
  ["restart: 'on-failure:3'", "", "untilDone", 3],
  ["restart: unless-stopped", "", undefined, undefined],
  ["restart: always, deploy: { restart_policy: { condition: on-failure, max_attempts: 2 } }", "", "untilDone", 2],
  ["deploy: { mode: global }", "", undefined, undefined],
  ["", awaits, "once", undefined],
  ["restart: on-failure", awaits, "once", 10],
])("the lifecycle of {%s} beside {%s}", (own, other, lifecycle, maxRetries) => {
  const { a, problems } = convert(own, other);
  expect([a["lifecycle"], a["maxRetries"], problems]).toEqual([lifecycle, maxRetries, []]);
});

test.each([
  ["[a]", { "/shop/a": { condition: "started" } }],
  ["{ a: { condition: service_healthy } }", undefined],
  ["{ a: { condition: service_healthy, restart: true, required: false } }", { "/shop/a": { restart: true, required: false } }],
])("depends_on: %s", (text, options) => {
  const { b } = convert("", `depends_on: ${text}`);
  expect([b["dependencies"], b["dependencyOptions"]]).toEqual([["/shop/a"], options]);
});

test.each([
  ["", { command: { value: "exec check 'it'\\''s'" }, intervalSeconds: 7, keepUntilHealthy: true, startIntervalSeconds: 0.5 }],
  ["healthcheck: { interval: 1500ms, disable: false }", { intervalSeconds: 2, maxConsecutiveFailures: 5 }],
  ["healthcheck: { test: pg_isready }", { command: { value: "pg_isready" }, startIntervalSeconds: 7 }],
])("{%s} is merged with the check of the image", (text, check) => {
  const parameters = expect.arrayContaining([{ key: "no-healthcheck", value: "true" }]);
  expect(convert(text, "", checked).a).toMatchObject({ healthChecks: [check], container: { docker: { parameters } } });
});

test.each([
  ["healthcheck: { test: [NONE] }", ""],
  ["healthcheck: { disable: true }", ""],
  ["", awaits],
])("{%s} beside {%s} has no check", (own, other) => {
  const { a } = convert(own, other, checked);
  expect([a["id"], a["healthChecks"] ?? []]).toEqual(["/shop/a", []]);
});

test.each(["restart: sometimes", "depends_on: { b: { condition: up } }"])("rejects %s", (text) => {
  expect(convert(text).problems.join()).toContain("must be");
});
