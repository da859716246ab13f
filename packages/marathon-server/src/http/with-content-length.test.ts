import { expect, test } from "vitest";
import { withContentLength } from "./with-content-length.ts";

const pieces = ["ä".repeat(70_000), "", "b".repeat(70_000), "c"];

test("a streamed body becomes one uncompressed buffer", async () => {
  const { body, isUncompressed } = await withContentLength({ status: 200, body: pieces });
  expect([isUncompressed, body instanceof Uint8Array && String(body) === pieces.join("")]).toEqual([true, true]);
});

test("a body above the limit stays a stream and is complete", async () => {
  const { body } = await withContentLength({ status: 200, body: pieces }, 100_000);
  expect(body).not.toBeInstanceOf(Uint8Array);
  expect(String(Buffer.concat([...(body as Iterable<Uint8Array>)])) === pieces.join("")).toBe(true);
});
