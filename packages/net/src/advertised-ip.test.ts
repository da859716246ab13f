import { createServer, isIPv4 } from "node:net";
import { expect, test } from "vitest";
import { advertisedIp, isAnyAddress } from "./advertised-ip.ts";
import { listenFault } from "./listen-fault.ts";

test("advertises a specific bind address unchanged", async () => {
  expect(await advertisedIp("127.0.0.2", "127.0.0.1")).toBe("127.0.0.2");
  expect(await advertisedIp("localhost")).toMatch(/^127\./);
});

test("for a wildcard address, advertises the source address of the route to the master", async () => {
  for (const any of ["0.0.0.0", "::", undefined]) expect(await advertisedIp(any, "127.0.0.1")).toBe("127.0.0.1");
});

test("advertises a local address if there is no master or its name does not resolve", async () => {
  for (const towards of [undefined, "no-such-host.invalid"]) {
    const ip = await advertisedIp("0.0.0.0", towards);
    expect([isIPv4(ip), isAnyAddress(ip)]).toEqual([true, false]);
  }
});

test("the error for a port in use names the flag to change", async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const second = createServer();
  const error = await new Promise((resolve) => second.once("error", resolve).listen(port, "127.0.0.1"));
  expect(listenFault(error, "127.0.0.1", port, { address: "--ip", port: "--port" })).toBe(
    `--port: 127.0.0.1:${port} is already in use; stop the other program or choose another port`,
  );
  await new Promise((resolve) => server.close(resolve));
});

test("the error for an invalid port names the flag", () => {
  let error: unknown;
  try {
    createServer().listen(99_999);
  } catch (thrown) {
    error = thrown;
  }
  expect(listenFault(error, "0.0.0.0", 99_999, { address: "--ip", port: "--port" })).toBe("--port=99999: expected 0 to 65535");
});
