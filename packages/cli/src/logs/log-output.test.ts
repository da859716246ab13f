import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { logOutput } from "./log-output.ts";

function collector() {
  const chunks: Buffer[] = [];
  const to = new Writable({
    write: (chunk: Buffer, _, done) => {
      chunks.push(chunk);
      done();
    },
  });
  return { to, bytes: () => Buffer.concat(chunks), text: () => Buffer.concat(chunks).toString() };
}

test("writes a log unchanged to a file or pipe", async () => {
  const { to, bytes } = collector();
  const output = logOutput({ to, isTerminal: false, isRed: false });
  const binary = Buffer.from([0, 255, 10, 27, 7, 195]);
  await output.write(binary);
  await output.write(binary);
  await output.end();
  expect(bytes()).toEqual(Buffer.concat([binary, binary]));
});

test("keeps colours on a terminal, even if split across chunks, and replaces other control characters", async () => {
  const { to, text } = collector();
  const output = logOutput({ to, isTerminal: true, isRed: false });
  await output.write(Buffer.from("a\u001b[3"));
  await output.write(Buffer.from("1mred\u001b[0m \u001b[2J\u0007 50%\rtab\t\n"));
  expect(text()).toBe("a\u001b[31mred\u001b[0m \uFFFD[2J\uFFFD 50%\rtab\t\n");
});

test("stderr is red on a terminal", async () => {
  const { to, text } = collector();
  await logOutput({ to, isTerminal: true, isRed: true }).write(Buffer.from("oh no\n"));
  expect(text()).toBe("\u001b[31moh no\n\u001b[39m");
});

test("labels each complete line of interleaved logs, and limits the buffer for an unterminated line", async () => {
  const { to, text } = collector();
  const output = logOutput({ to, isTerminal: false, isRed: false });
  await output.write(Buffer.from("one\n\ntw"), "a");
  expect(text()).toBe("a | one\na | \n");
  await output.write(Buffer.from("o\nthree"), "a");
  await output.end("a");
  expect(text()).toBe("a | one\na | \na | two\na | three\n");
  await output.write(Buffer.from("x".repeat(70_000)), "a");
  expect(text().length).toBeGreaterThan(70_000);
});
