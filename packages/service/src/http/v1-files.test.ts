import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attachedFiles } from "@mesolite/net";
import { agent, master } from "@mesolite/wire";
import { afterAll, expect, test } from "vitest";
import { listFilesResponse, readFile } from "./v1-files.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-v1-files-"));
afterAll(() => rmSync(dir, { recursive: true }));
const files = attachedFiles();
files.attach("/box", dir);

test("READ_FILE returns raw bytes, even if a page boundary splits a character", async () => {
  const bytes = Buffer.concat([Buffer.from([0xff, 0xfe, 0x00, 0x80]), Buffer.from("aé→")]);
  writeFileSync(join(dir, "binary"), bytes);
  expect(await readFile(files, "/box/binary", 0, undefined)).toEqual({ size: bytes.length, data: new Uint8Array(bytes) });
  for (let offset = 0; offset < bytes.length; offset++)
    expect(await readFile(files, "/box/binary", offset, 2)).toEqual({
      size: bytes.length,
      data: new Uint8Array(bytes.subarray(offset, offset + 2)),
    });
  expect((await readFile(files, "/box/binary", 99, undefined))?.data).toEqual(new Uint8Array());
  expect(await readFile(files, "/box", 0, undefined)).toBeUndefined();
});

test("READ_FILE returns at most 64 KiB", async () => {
  writeFileSync(join(dir, "large"), Buffer.alloc(200_000, "é"));
  expect((await readFile(files, "/box/large", 1, undefined))?.data.length).toBe(65_536);
});

test("LIST_FILES returns all mode bits, as stat does", async () => {
  const box = join(dir, "modes");
  mkdirSync(box);
  files.attach("/modes", box);
  for (const [name, mode] of [
    ["plain", 0o644],
    ["setuid", 0o4755],
    ["none", 0o000],
  ] as const) {
    writeFileSync(join(box, name), "");
    chmodSync(join(box, name), mode);
  }
  mkdirSync(join(box, "tmp"));
  chmodSync(join(box, "tmp"), 0o1777);
  const list = { path: "/modes", format: "protobuf" } as const;
  const { body } = await listFilesResponse(files, list, agent.Response, new AbortController().signal);
  const infos = agent.Response.decode(Buffer.concat([...(body as Iterable<Uint8Array>)])).list_files?.file_infos;
  expect(infos?.map(({ path, mode }) => [path, mode])).toEqual(
    ["none", "plain", "setuid", "tmp"].map((name) => [`/modes/${name}`, statSync(join(box, name)).mode]),
  );
});

test.each([
  [agent.Response, 0],
  [agent.Response, 3],
  [master.Response, 1_234],
] as const)("LIST_FILES returns a single message in either format, for any number of entries", async (codec, count) => {
  const box = mkdtempSync(join(dir, "many-"));
  files.attach("/many", box);
  for (let i = 0; i < count; i++) writeFileSync(join(box, `é${i}`), "");
  const { signal } = new AbortController();
  const listAs = (format: "json" | "protobuf") => listFilesResponse(files, { path: "/many", format }, codec, signal);
  const text = [...((await listAs("json")).body as Iterable<string>)].join("");
  const answer = await listAs("protobuf");
  const message = codec.decode(Buffer.concat([...(answer.body as Iterable<Uint8Array>)]));
  expect(message.list_files?.file_infos ?? []).toHaveLength(count);
  expect((codec as typeof agent.Response).toJsonText(message as agent.Response)).toBe(text);
  expect(answer.headers).toEqual({ "X-Total-Count": String(count) });
  expect((await listFilesResponse(files, { path: "/nope", format: "json" }, codec, signal)).status).toBe(404);
});
