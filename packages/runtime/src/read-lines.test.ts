import { once } from "node:events";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { onLines, readLines } from "./read-lines.ts";

test.each([
  ["", []],
  ["a\n\nb\n", ["a", "", "b"]],
  ["größe\u2028a\u2029b\rc\n😀 without an end", ["größe\u2028a\u2029b\rc", "😀 without an end"]],
])("%j has the same lines in chunks of any size", async (text, lines) => {
  const bytes = Buffer.from(text);
  for (const chunks of [[bytes], [...bytes].map((byte) => Buffer.of(byte)), [text]]) {
    const [read, reported]: [string[], string[]] = [[], []];
    for await (const line of readLines(Readable.from(chunks))) read.push(line);
    const input = Readable.from(chunks);
    onLines(input, (line) => reported.push(line));
    await once(input, "close");
    expect([read, reported]).toEqual([lines, lines]);
  }
});
