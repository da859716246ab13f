import { once } from "node:events";
import { createServer } from "node:net";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { machineAddresses } from "../src/ports/machine-limits.ts";
import { closedPort, echoBackend, ProxyLab, service } from "./proxy-lab.ts";

beforeEach(({ skip }) => skip(!machineAddresses()?.includes("::1"), "this machine has no IPv6"));

const start = async (...argv: string[]) => ProxyLab.start([service("/web", [(await echoBackend()).port])], argv);

test("only --ipv6 opens the port to IPv6 clients", async () => {
  await expect((await start()).send("/", { host: "::1" })).rejects.toThrow("ECONNREFUSED");
  const lab = await start("--ipv6");
  for (const host of ["::1", "127.0.0.1"]) expect((await lab.send("/", { host })).echo.headers["x-forwarded-for"]).toBe(host);
});

test("IPv4 works if another program has the port on IPv6", async () => {
  const [port, other] = [await closedPort(), createServer()];
  await once(other.listen(port, "::1"), "listening");
  onTestFinished(() => void other.close());
  const lab = await start("--ipv6", `--port=${port}`);
  expect((await lab.send()).status).toBe(200);
  expect(lab.logged.join()).toContain(`Port ${port} serves only IPv4`);
});
