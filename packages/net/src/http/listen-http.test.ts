import { once } from "node:events";
import { Server } from "node:http";
import { connect } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { listenHttp } from "./listen-http.ts";

test("an allowed silent connection is not subject to the HTTP server's timeouts until it sends a request", async () => {
  const emit = vi.spyOn(Server.prototype, "emit");
  onTestFinished(() => emit.mockRestore());
  const listening = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    allowsSilentConnections: true,
    listener: (_, response) => void response.end(),
  });
  const [silent, speaking] = [connect(listening.port, "127.0.0.1").resume(), connect(listening.port, "127.0.0.1")];
  speaking.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  expect(String(await once(speaking, "data"))).toMatch(/^HTTP\/1.1 200 /);
  expect(emit.mock.calls.filter(([name]: readonly unknown[]) => name === "connection")).toHaveLength(1);
  await Promise.all([once(silent, "close"), listening.close()]);
});
