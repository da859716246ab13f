import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { configOf, savedArchive } from "../../test/saved-image.ts";
import { readSavedImage } from "./read-saved-image.ts";
import { sha256 } from "./upload-image.ts";

test.each(["classic", "oci", "containerd"] as const)("each missing layer of the %s format is compressed once", async (format) => {
  const contents = ["a long base layer", "code", "code", "assets"];
  const { config, layers, close } = await readSavedImage([await savedArchive(contents, format)], new Set([sha256(contents[0]!)]));
  onTestFinished(close);
  expect(config).toBe(configOf(contents));
  // A retry opens a layer again.
  const read = [...layers, ...layers].map(async ({ diffId, open }) => [
    diffId,
    gunzipSync(await buffer(open(() => {}))).toString(),
  ]);
  expect(await Promise.all(read)).toEqual(["code", "assets", "code", "assets"].map((text) => [sha256(text), text]));
});

test("an incomplete archive is rejected", async () => {
  await expect(readSavedImage([(await savedArchive(["a"])).subarray(0, 1500)], new Set())).rejects.toThrow("incomplete");
  await expect(readSavedImage([Buffer.alloc(1024)], new Set())).rejects.toThrow("the archive has no manifest.json");
});
