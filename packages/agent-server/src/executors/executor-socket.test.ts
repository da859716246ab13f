import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { openExecutorSocket } from "./executor-socket.ts";

test.each([
  ["/api/v1/executor", 200],
  ["/slave(1)/api/v1/executor?a=b", 200],
  ["/api/v1", 404],
  ["/container-access/c/archive?path=/api/v1/executor", 404],
  ["/state/api/v1/executor", 404],
])("the executor socket responds to %s with %i", async (path, status) => {
  const dir = mkdtempSync(`${tmpdir()}/mesolite-socket-`);
  const socketPath = `${dir}/socket`;
  const socket = await openExecutorSocket(socketPath, false, false, (_, response) => response.end());
  onTestFinished(() => socket.close().then(() => rmSync(dir, { recursive: true })));
  const received = new Promise((resolve) => get({ socketPath, path, agent: false }, (one) => resolve(one.resume().statusCode)));
  expect(await received).toBe(status);
});
