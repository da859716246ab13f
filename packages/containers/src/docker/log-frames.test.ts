import { expect, test } from "vitest";
import { LogFrames } from "./log-frames.ts";
import { OutputFrames } from "./output-frames.ts";

const time = "2026-01-02T03:04:05.123456789Z";
const timeMs = Date.parse("2026-01-02T03:04:05.123Z");

test("parses the log of a container with a terminal as lines instead of frames", () => {
  const frames = new LogFrames(true);
  const entries = [`${time} one\r\n${time} tw`, `o\r\n${time} `, "\r\n"].flatMap((text) => frames.push(Buffer.from(text)));
  expect(entries.map(({ bytes }) => bytes.toString())).toEqual(["one\r\n", "two\r\n", "\r\n"]);
  expect(entries.every((entry) => entry.stream === "stdout" && entry.timeMs === timeMs)).toBe(true);
});

test("does not buffer an endless line in memory", () => {
  const frames = new LogFrames(true);
  const text = `${time} ${"x".repeat(3 * 1024 * 1024)}`;
  let bytes = 0;
  for (let at = 0; at < text.length; at += 65_536)
    for (const entry of frames.push(Buffer.from(text.slice(at, at + 65_536)))) bytes += entry.bytes.length;
  expect(bytes).toBeGreaterThan(1024 * 1024);
});

test("passes terminal output through unchanged", () => {
  const frames = new OutputFrames(true);
  expect(["ab", "c\u0001"].flatMap((text) => frames.push(Buffer.from(text)))).toEqual([
    { stream: "stdout", bytes: Buffer.from("ab") },
    { stream: "stdout", bytes: Buffer.from("c\u0001") },
  ]);
});
