import { createServer } from "node:net";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { portHolderText, processText } from "./process-info.ts";

test("names the process that listens on a port, if there is one", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  expect(portHolderText(port)).toBe(processText(process.pid));
  expect(processText(process.pid)).toMatch(/^ \(process \d+: .+\)$/);
  server.close();
  await once(server, "close");
  expect(portHolderText(port)).toBe("");
});
