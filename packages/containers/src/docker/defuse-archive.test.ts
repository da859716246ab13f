import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { defuseArchive } from "./defuse-archive.ts";

const capability = "SCHILY.xattr.security.capability";
const archive = execFileSync("tar", ["-cP", "--format=pax", `--pax-option=${capability}:=x`, import.meta.filename, "/dev/null"]);

function defused(bytes: Buffer, chunkBytes: number): Promise<Buffer> {
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    Buffer.from(bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes)),
  );
  return buffer(defuseArchive(Readable.from(chunks)));
}

test.each([7, 512, 700, 1e6])("in chunks of %d bytes, files stay, and devices and capabilities do not", async (chunkBytes) => {
  const input = await defused(archive, chunkBytes);
  const tar = (flags: string): string => execFileSync("tar", [flags], { input, encoding: "utf8", stdio: "pipe" });
  expect(tar("-tvP")).toMatch(/^-.* \/dev\/null$/m);
  expect(tar("-xOP")).toBe(readFileSync(import.meta.filename, "utf8"));
  expect([archive, input].map((bytes) => bytes.includes(`${capability}=`))).toEqual([true, false]);
});

test.each([0, 1024, 1600])("an archive that ends after %d bytes is an error", async (bytes) => {
  await expect(defused(archive.subarray(0, bytes), 512)).rejects.toThrow("incomplete");
});

test("a negative size, which would lead back to an earlier header, is an error", async () => {
  const changed = Buffer.from(archive);
  changed.write("-1000000000", 124);
  await expect(defused(changed, 1e6)).rejects.toThrow("invalid header");
});
