import { Socket } from "node:net";
import { expect, test } from "vitest";
import { SilentConnections } from "./silent-connections.ts";

test("at the limit, the oldest connection that has sent nothing is closed", () => {
  const lines: string[] = [];
  const silent = new SilentConnections((line) => lines.push(line), 2);
  const sockets = Array.from({ length: 4 }, () => new Socket());
  for (const [i, socket] of sockets.entries()) {
    silent.add(socket);
    if (i === 0) socket.emit("data", Buffer.from("G"));
  }
  expect(sockets.map((socket) => socket.destroyed)).toEqual([false, true, false, false]);
  expect(lines).toEqual([expect.stringContaining("more than 2 open connections")]);
  silent.closeAll();
  expect(sockets.map((socket) => socket.destroyed)).toEqual([false, true, true, true]);
});
