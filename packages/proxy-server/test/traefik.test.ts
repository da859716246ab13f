/** The expected documents have the form that Traefik 3.7 accepts. */
import { expect, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import { TraefikPollers } from "../src/traefik/traefik-pollers.ts";
import { closedPort, eventually, listener, ProxyLab, route, service } from "./proxy-lab.ts";

/** Returns the document without the hashes in its names. */
async function documentOf(lab: ProxyLab, query = "") {
  return JSON.parse((await lab.admin(`/traefik${query}`)).body.replace(/[-_][0-9a-f]{8}\b/g, ""));
}

test("an HTTP route becomes routers, middlewares and a service with its serving instances", async () => {
  const options = { path: "/api", stripPrefix: "/api", sticky: true, redirectToHttps: true, hsts: true, tls: { acme: true } };
  const endpoints = [{ weight: 9 }, { weight: 1 }, { weight: 0 }, { state: "unhealthy" }].map((fields, i) => ({
    ...fakeEndpoint(`e${i}`, 1 + i),
    ...fields,
  }));
  const lab = await ProxyLab.start([
    service("/web", [], { routes: [route(options), route({ host: "a", groups: ["internal"] })], endpoints }),
  ]);
  const name = "shop-test-api";
  const router = { rule: "Host(`shop.test`) && (Path(`/api`) || PathPrefix(`/api/`))", priority: 200_004, service: name };
  const forwarding = [`${name}-strip`, `${name}-retry`];
  expect(await documentOf(lab, "?https=tls&certResolver=le")).toEqual({
    http: {
      routers: {
        [name]: { ...router, entryPoints: ["web"], middlewares: [`${name}-redirect`, ...forwarding] },
        [`${name}-https`]: {
          ...router,
          entryPoints: ["tls"],
          middlewares: [`${name}-hsts`, ...forwarding],
          tls: { certResolver: "le" },
        },
      },
      middlewares: {
        [`${name}-strip`]: { stripPrefix: { prefixes: ["/api"] } },
        [`${name}-retry`]: { retry: { attempts: 3 } },
        [`${name}-redirect`]: { redirectScheme: { scheme: "https", permanent: true } },
        [`${name}-hsts`]: { headers: { stsSeconds: 15_768_000 } },
      },
      services: {
        [name]: {
          loadBalancer: {
            passHostHeader: true,
            sticky: { cookie: { name: "mesolite", httpOnly: true } },
            servers: [
              { url: "http://127.0.0.1:1", weight: 10_000 },
              { url: "http://127.0.0.1:2", weight: 1_111 },
            ],
          },
        },
      },
    },
  });
  lab.feed.remove("/web");
  await eventually(() => documentOf(lab)).toEqual({});
});

test("wildcards rank below exact hosts, services share a route, and a TCP port has its own entry point", async () => {
  const port = await closedPort();
  const routes = [route({ host: "*.shop.test" }), route({ host: "*", path: "/a" })];
  const lab = await ProxyLab.start([
    service("/blue", [1], { routes, listeners: [listener(port)] }),
    service("/green", [2], { routes }),
  ]);
  const { http, tcp } = await documentOf(lab);
  expect(http.routers).toMatchObject({
    "shop-test": { rule: "HostRegexp(`^[^.]+\\.shop\\.test$`)", priority: 100_001 },
    a: { rule: "(Path(`/a`) || PathPrefix(`/a/`))", priority: 2 },
  });
  expect(http.services.a.loadBalancer.servers).toHaveLength(2);
  expect(tcp).toEqual({
    routers: { [port]: { entryPoints: [`port-${port}`], rule: "HostSNI(`*`)", service: `${port}` } },
    services: {
      [port]: { weighted: { services: [{ name: `${port}-0`, weight: 1 }] } },
      [`${port}-0`]: { loadBalancer: { servers: [{ address: "127.0.0.1:1" }] } },
    },
  });
});

test("a draining instance is held until Traefik has fetched the routes without it", async () => {
  const lab = await ProxyLab.start(
    [service("/web", [1, 2]), service("/other", [3], { routes: [] })],
    ["--traefik_drain_delay=1ms"],
  );
  await lab.admin("/traefik"); // A request that is not from Traefik holds nothing.
  await eventually(lab.feed.drain("/web", "web.0")).toBe(true);
  const poll = () =>
    lab.send("/traefik", { port: lab.proxy.adminPort, headers: { host: "127.0.0.1", "user-agent": "Go-http-client/1.1" } });
  await poll();
  const isReleased = lab.feed.drain("/web", "web.1");
  await eventually(lab.feed.drain("/other", "other.0")).toBe(true);
  expect(isReleased()).toBe(false);
  expect((await poll()).body).not.toContain("127.0.0.1:2");
  await eventually(isReleased).toBe(true);
});

test("the delay starts when the last Traefik has the change, and a Traefik that stopped polling is ignored", () => {
  const pollers = new TraefikPollers(5_000);
  const [first, second] = [fakeEndpoint("a", 1), fakeEndpoint("b", 2)];
  pollers.record("slow", 1, 0);
  pollers.record("fast", 2, 0);
  expect(pollers.isBusy(first, 2, 6_000)).toBe(true);
  pollers.record("slow", 2, 7_000);
  expect([7_000, 11_999, 12_000].map((nowMs) => pollers.isBusy(first, 3, nowMs))).toEqual([true, true, false]);
  expect([36_000, 37_000].map((nowMs) => pollers.isBusy(second, 3, nowMs))).toEqual([true, false]);
});

test("a route with settings leads to the proxy, and a restricted TCP port is omitted", async () => {
  const allow = ["10.0.0.0/8"];
  const listeners = [{ ...listener(await closedPort()), allow }];
  const lab = await ProxyLab.start([service("/web", [1], { routes: [route({ allow, protocol: "grpc" })], listeners })]);
  const { http, tcp } = await documentOf(lab);
  expect(tcp).toBeUndefined();
  expect(http.services["shop-test"].loadBalancer.servers).toEqual([{ url: `h2c://127.0.0.1:${lab.proxy.port}`, weight: 1 }]);
  expect(http.middlewares[http.routers["shop-test"].middlewares[0]]).toEqual({ ipAllowList: { sourceRange: allow } });
});
