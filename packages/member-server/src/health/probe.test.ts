import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { ConnectionPool } from "@mesolite/net";
import { expect, onTestFinished, test, vi } from "vitest";
import { probe } from "./probe.ts";

/** @param respond undefined for a closed port */
async function probeServer(respond?: (socket: Socket, timeOut: () => void) => void, lingers = false) {
  const deadline = new AbortController();
  const server = createServer((socket) =>
    socket.on("error", () => {}).once("data", () => respond?.(socket, () => deadline.abort())),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  if (!respond) server.close();
  return probe({ address, send: { method: "GET", path: "/health" } }, deadline.signal, lingers);
}

test("a probe distinguishes a response, a hung daemon, another program and a closed port", async () => {
  expect(await probeServer((socket) => socket.end("HTTP/1.1 503 No\r\n\r\n{}"))).toEqual({ kind: "responded", body: "{}" });
  expect(await probeServer((_socket, timeOut) => timeOut())).toEqual({ kind: "hung" });
  expect(await probeServer((socket) => socket.end("SSH-2.0\r\n"))).toMatchObject({ kind: "failed" });
  expect(await probeServer()).toEqual({ kind: "closed" });
});

test("a lingering probe keeps its connection after the timeout, but does not count a late response", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  let isWaiting = false;
  const result = await probeServer((socket) => {
    vi.advanceTimersByTime(20_000);
    isWaiting = vi.getTimerCount() > 0;
    socket.end("HTTP/1.1 200 OK\r\n\r\n");
  }, true);
  expect([result, isWaiting]).toEqual([{ kind: "hung" }, true]);
});

test("a probe does not wait for the end of an oversized response", async () => {
  expect((await probeServer((socket) => socket.write(`HTTP/1.1 200 OK\r\n\r\n${"x".repeat(500_000)}`))).kind).toBe("responded");
});

test("a kept connection does not hide a daemon that has run out of descriptors", async () => {
  const program = `import { openSync } from "node:fs"; import { listenHttp } from "@mesolite/net";
    const leak = () => { try { for (let i = 0; i < 200; i++) openSync("/dev/null"); } catch {} };
    const listener = ({ socket }, response) => { leak(); socket.on("close", leak); response.end(); };
    console.log(String((await listenHttp({ host: "127.0.0.1", port: 0, listener })).port));`;
  const script = 'ulimit -n 200; exec "$0" --input-type=module -e "$1"';
  const daemon = spawn("sh", ["-c", script, process.execPath, program], { cwd: import.meta.dirname });
  onTestFinished(() => void daemon.kill());
  const address = { host: "127.0.0.1", port: Number(await once(daemon.stdout, "data")) };
  const target = { address, pool: new ConnectionPool(), send: { method: "GET", path: "/" } };
  const kind = async () => (await probe(target, new AbortController().signal)).kind;
  expect(await kind()).toBe("responded");
  await expect.poll(kind).toBe("failed");
});
