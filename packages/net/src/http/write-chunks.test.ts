import type { ServerResponse } from "node:http";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { writeChunks } from "./write-chunks.ts";

test("encodes chunks itself, because Node.js merges all writes of a turn into one chunk", async () => {
  const socket = new PassThrough({ highWaterMark: 20 });
  const response = { socket, chunkedEncoding: true } as unknown as ServerResponse;
  expect(writeChunks(response, ["a", Buffer.from("bé")])).toBe(true);
  const taken = new Promise((resolve) => expect(writeChunks(response, ["x".repeat(16)], resolve)).toBe(false));
  let sent = "";
  for (let piece: unknown; (piece = socket.read()) !== null;) sent += String(piece);
  expect(sent).toBe(`1\r\na\r\n3\r\nbé\r\n10\r\n${"x".repeat(16)}\r\n`);
  await taken;
});

test.each([1, 16_383, 16_384])("frames several pieces of %i three-byte characters", (length) => {
  const socket = new PassThrough({ highWaterMark: 2 ** 20 });
  const piece = "€".repeat(length);
  writeChunks({ socket, chunkedEncoding: true } as unknown as ServerResponse, [piece, piece]);
  let sent = "";
  for (let bytes: unknown; (bytes = socket.read()) !== null;) sent += String(bytes);
  expect(sent).toBe(`${(3 * length).toString(16)}\r\n${piece}\r\n`.repeat(2));
});
