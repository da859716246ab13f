import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, test } from "vitest";
import { detectMaster } from "./detect-master.ts";

let close: () => void = () => {};
afterEach(() => close());

/** Starts a server with the given handler and returns its address. */
async function serving(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  close = () => void server.close();
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("returns the PID that the master reports", async () => {
  const body = JSON.stringify({
    type: "GET_MASTER",
    get_master: { master_info: { pid: "master@10.0.0.1:5050", hostname: "m" } },
  });
  const master = await serving((_, response) => response.end(body));
  expect(await detectMaster(master)).toEqual({ pid: "master@10.0.0.1:5050", hostname: "m" });
});

test("reports why detection failed, including the address that was queried", async () => {
  const noMaster = await serving((_, response) => response.end("<html>"));
  const pid = `master@${noMaster}`;
  expect(await detectMaster(noMaster)).toEqual({ pid, problem: `http://${noMaster} responded, but is not a Mesos master` });
  close();
  const { problem } = await detectMaster(noMaster);
  expect(problem).toContain(`http://${noMaster} is unreachable: connect ECONNREFUSED`);
});

test("uses the unauthenticated /redirect endpoint if the master requires credentials", async () => {
  const leader = { Location: "//m.example:5050", "Mesolite-Leader": "master@10.0.0.1:5050" };
  const locked = await serving(({ url }, response) => response.writeHead(url === "/redirect" ? 307 : 401, leader).end());
  expect(await detectMaster(locked)).toEqual({ pid: "master@10.0.0.1:5050", hostname: "m.example" });
  close();
  const refusing = await serving(({ url }, response) => response.writeHead(url === "/redirect" ? 307 : 403, leader).end());
  expect((await detectMaster(refusing)).problem).toBeUndefined();
  close();
  const original = await serving(({ url }, response) =>
    response.writeHead(url === "/redirect" ? 307 : 401, { Location: leader.Location }).end(),
  );
  expect(await detectMaster(original)).toEqual({ pid: `master@${original}` });
  close();
  const leaderless = await serving(({ url }, response) => response.writeHead(url === "/redirect" ? 503 : 401).end());
  expect((await detectMaster(leaderless)).problem).toBe(`http://${leaderless} responded with 503 to /redirect`);
});
