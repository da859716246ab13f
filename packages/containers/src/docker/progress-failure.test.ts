import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { progressFailure } from "./progress-failure.ts";

test("adds up the layers of a pull, and takes a repeated line for a stall", async () => {
  const lines = [
    ["a", "Downloading", 1],
    ["a", "Downloading", 1],
    ["b", "Waiting"],
    ["b", "Downloading", 4],
    ["a", "Extracting", 1],
  ];
  const chunks = lines.map(([id, status, current]) =>
    Buffer.from(`${JSON.stringify({ id, status, progressDetail: { current, total: 10 } })}\r\n`),
  );
  const reports = [];
  await progressFailure(Readable.from(chunks), (bytes, total) => reports.push(`${bytes}/${total}`));
  expect(reports).toEqual(["1/10", "5/20", "5/20"]);
});
