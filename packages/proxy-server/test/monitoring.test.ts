import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { proxyMetrics } from "../../../scripts/reference/metrics.ts";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import { reasons } from "../src/reasons.ts";
import { closedPort, echoBackend, eventually, ProxyLab, route, service } from "./proxy-lab.ts";

test("errors name their reason and a command, and only the logs name the instance", async () => {
  const port = await closedPort();
  const unhealthy = { routes: [route({ host: "sick.test" })], endpoints: [fakeEndpoint("sick.0", port, { state: "unhealthy" })] };
  const lab = await ProxyLab.start([service("/web", [port]), service("/sick", [], unhealthy)], ["--instance_timeout=30ms"]);
  const refused = await lab.send();
  expect(refused).toMatchObject({
    status: 502,
    reason: "connect_failed",
    body: expect.stringContaining("`mesolite explain APP`"),
  });
  expect(JSON.stringify(refused)).not.toMatch(new RegExp(`${port}|127\\.0`));
  expect(await lab.send("/", { headers: { host: "sick.test" } })).toMatchObject({ status: 503, reason: "no_instances" });
  expect(await lab.send("/", { headers: { host: "other.test" } })).toMatchObject({ status: 404, reason: "no_route" });
  await eventually(() => lab.accessLog()).toMatchObject([
    { reason: "connect_failed", backend: `127.0.0.1:${port}`, error: "ECONNREFUSED" },
    { reason: "no_instances", service: "/sick" },
    { reason: "no_route", host: "other.test" },
  ]);
  expect(lab.logged.join()).toContain(`web.0 at 127.0.0.1:${port}, ECONNREFUSED`);
});

test("the access log has one JSON line for each request, without headers and queries", async () => {
  const { port } = await echoBackend();
  const lab = await ProxyLab.start([service("/web", [port])]);
  const { body } = await lab.send('/a"\\b?token=secret', {
    method: "POST",
    body: "secret",
    headers: { authorization: "secret" },
  });
  await eventually(() => lab.accessLog()).toEqual([
    {
      time: expect.stringMatching(/^\d{4}-.*Z$/),
      client: "127.0.0.1",
      protocol: "HTTP/1.1",
      method: "POST",
      host: "shop.test",
      path: '/a"\\b',
      status: 200,
      durationMs: expect.any(Number),
      bytesIn: 6,
      bytesOut: body.length,
      service: "/web",
      route: "shop.test/",
      task: "web.0",
      backend: `127.0.0.1:${port}`,
    },
  ]);
});

test("the number of series is limited, and a removed route frees its series", async () => {
  const { port } = await echoBackend();
  const services = ["a", "b"].map((name) => service(`/${name}`, [port], { routes: [route({ path: `/${name}` })] }));
  const lab = await ProxyLab.start(services, ["--max_route_metrics=1"]);
  for (const path of ["/a", "/a/1", "/b", "/x", "/y"]) await lab.send(path);
  const requests = async () => (await lab.admin("/metrics")).body.match(/(?<=^proxy_requests_total).*/gm);
  await eventually(requests).toEqual([
    '{service="",route="none",code="4xx"} 2',
    '{service="",route="other",code="2xx"} 1',
    '{service="/a",route="shop.test/a",code="2xx"} 2',
  ]);
  expect(await lab.metric('proxy_request_duration_seconds_bucket{service="/a",route="shop.test/a",le="+Inf"}')).toBe(2);
  lab.feed.remove("/a");
  await lab.synced();
  await lab.send("/b");
  await eventually(async () => (await requests())!.at(-1)).toBe('{service="/b",route="shop.test/b",code="2xx"} 1');
});

test("the admin port serves the routes of extensions, survives their errors, and rejects foreign host names", async () => {
  const lab = await ProxyLab.start([], [], {
    adminRoutes: { "/good": (_, response) => void response.end("good"), "/bad": () => Promise.reject(new Error("bug")) },
  });
  expect(await lab.admin("/good")).toMatchObject({ status: 200, body: "good" });
  expect((await lab.admin("/bad")).status).toBe(500);
  expect((await lab.admin("/unknown")).body).toContain("/routes");
  expect((await lab.send("/routes", { port: lab.proxy.adminPort })).status).toBe(403);
  expect((await lab.send("/routes")).reason).toBe("no_route");
});

test("an invalid flag or a taken port fails the start with the name of the flag", async () => {
  const lab = await ProxyLab.start([]);
  await expect(lab.startProxy(["--trusted_proxies=10.0.0.0/33"])).rejects.toThrow("--trusted_proxies: 10.0.0.0/33 is not");
  await expect(lab.startProxy([`--https_port=${lab.proxy.port}`])).rejects.toThrow(/--https_port: .* is already in use/);
});

test("the manual lists every metric and every reason", async () => {
  const { body } = await (await ProxyLab.start([])).admin("/metrics");
  const documented = Object.values(proxyMetrics)
    .flat()
    .map(([name, type]) => `${name} ${type}`);
  expect(new Set(body.match(/(?<=^# TYPE ).*/gm))).toEqual(new Set(documented));
  const page = readFileSync(new URL("../../../docs/operations/proxy.md", import.meta.url), "utf8");
  for (const [reason, { status }] of Object.entries(reasons)) expect(page).toContain(`| ${status} | \`${reason}\` |`);
});
