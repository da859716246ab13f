import { expect, test } from "vitest";
import { uploadedFile } from "./uploaded-file.ts";

const form = (...fields: readonly string[]): string =>
  `preamble\r\n${fields.map((field) => `--b\r\n${field}\r\n`).join("")}--b--\r\n`;
const file = 'Content-Disposition: form-data; name="file"; filename="a \\"b\\".tgz"\r\nContent-Type: x/y\r\n\r\n';
const other = 'Content-Disposition: form-data; name="other"\r\n\r\nfile';

async function* inPieces(text: string, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < text.length; at += size) yield Buffer.from(text.slice(at, at + size), "latin1");
}

async function read(text: string, size: number) {
  const sent = await uploadedFile(inPieces(text, size), "b");
  const chunks: Uint8Array[] = [];
  for await (const chunk of sent?.content ?? []) chunks.push(chunk);
  return sent && { name: sent.name, text: Buffer.concat(chunks).toString("latin1") };
}

test("extracts the whole file for any chunk size, including content that resembles a boundary", async () => {
  const text = "\r\n--\r\n\r\n--a\r\n-\u0000\xff--b";
  for (let size = 1; size < 40; size++) {
    expect(await read(form(other, file + text), size)).toEqual({ name: 'a "b".tgz', text });
    expect(await read(form(file), size)).toEqual({ name: 'a "b".tgz', text: "" });
    expect(await read(form(other), size)).toBeUndefined();
  }
  expect(await read(`--b\r\n${file}x\r\n--b--`, 9)).toMatchObject({ text: "x" });
});

test("rejects a truncated form", async () => {
  const whole = form(file + "content");
  for (const end of [3, 20, whole.length - 12]) await expect(read(whole.slice(0, end), 7)).rejects.toThrow("no closing boundary");
  await expect(read(`--b\r\n${"x".repeat(20_000)}`, 5_000)).rejects.toThrow("headers of a form field are too long");
});
