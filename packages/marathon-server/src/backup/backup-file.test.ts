import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { parseBackup } from "./backup-file.ts";

/** Decompresses to 1 GiB without a line break, which is more than a string can hold. */
const zeros = Buffer.concat(Array.from<Buffer>({ length: 1024 }).fill(gzipSync(Buffer.alloc(2 ** 20))));

test("a huge file that is not a backup is rejected without being read to its end", async () => {
  await expect(parseBackup(zeros)).rejects.toThrow("not a Mesolite Marathon backup");
});

test("a damaged compressed backup is rejected", async () => {
  await expect(parseBackup(gzipSync('{"backup":"mesolite marathon","form":1}\n').subarray(0, -4))).rejects.toThrow("end of file");
});
