import { expect, onTestFinished, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import { route, tcpBackend } from "../test/proxy-lab.ts";
import { RouteTable } from "./routing/route-table.ts";
import { Traffic } from "./traffic.ts";
import { connections, Dialer } from "./dialer.ts";

test("after a start, a stored container address gets no request while Marathon may still replace it", async () => {
  const [stored, current] = [await tcpBackend(() => {}), await tcpBackend(() => {})];
  const table = new RouteTable(["external"], {}, () => undefined);
  const set = (id, { port }) => {
    const endpoint = fakeEndpoint(id, 0, { ipAddress: "127.0.0.1", networks: ["/default"], ports: [{ containerPort: port }] });
    table.update("/web", { routes: [route()], listeners: [], endpoints: new Map([[id, endpoint]]) });
  };
  let isWaiting = true;
  const timeouts = { connectTimeoutMs: 60_000, instanceTimeoutMs: 60_000, awaitsMarathon: () => isWaiting };
  set("stored", stored);
  const connected = new Promise((onConnected, onDialFailed) => {
    new Dialer(table.match("shop.test", "/"), timeouts, new Traffic("", "TCP"), {
      connector: connections,
      onConnected,
      onDialFailed,
    }).dial("none");
  });
  set("current", current);
  isWaiting = false;
  const connection = await connected;
  onTestFinished(() => connection.close());
  expect(connection.backend.port).toBe(current.port);
});
