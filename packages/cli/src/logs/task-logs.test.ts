import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Task } from "../cluster/task.ts";
import type { LogFile } from "./log-file.ts";
import { logOutput } from "./log-output.ts";
import { openTask, printTail } from "./task-logs.ts";

test("the last lines of a growing file are those it had when its size was read", async () => {
  let content = "one\ntwo\nthree\n";
  const file: LogFile = {
    name: "stdout",
    exists: async () => true,
    size: async () => content.length,
    read: async (offset, length = 65_536) => {
      const part = content.slice(offset, offset + length);
      content += "and more\n".repeat(10);
      return { text: part, next: offset + part.length };
    },
    startSince: async () => 0,
    download: async () => ({ start: 0, chunks: (async function* () {})() }),
  };
  const to = new PassThrough();
  const reading = { file, output: logOutput({ to, isTerminal: false, isRed: false }), next: 0 };
  expect(await printTail({ task: {} as Task, readings: [reading] }, 2)).toBe(true);
  to.end();
  expect(await text(to)).toBe("two\nthree\n");
});

test("a denied log is reported once, and the command fails", async () => {
  const server = createServer((_, response) => response.writeHead(403).end("Principal 'vera' is not authorized"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    process.exitCode = undefined;
    server.close().closeAllConnections();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await printTail(openTask({ id: "task", app: "/web", agentId: "S0" } as Task, { master: url, marathon: url }), 10);
  expect(stderr.mock.calls).toEqual([[expect.stringContaining("Principal 'vera' is not authorized")]]);
  expect(process.exitCode).toBe(1);
});
