import { expect, test } from "vitest";
import { readPage } from "./read-page.ts";
import type { SandboxFiles } from "./sandbox.ts";

/** An agent with one file, of which rotation has deleted the bytes before `first`. */
function agentWith(text: string, first = 0): SandboxFiles {
  const content = new TextEncoder().encode(text);
  const read: SandboxFiles["read"] = async (_path, requested, length) => {
    const offset = Math.max(requested, first);
    return { offset, data: new TextDecoder().decode(content.subarray(offset, offset + length)) };
  };
  return { read } as SandboxFiles;
}

const { signal } = new AbortController();

test("a page of a file that has grown ends at the known size, so that the next page repeats nothing", async () => {
  expect(await readPage(agentWith("one\ntwo\n"), "stdout", 0, 4, signal)).toEqual({ text: "one\n", offset: 0, next: 4 });
});

test("a character that is cut in two is left for the next page", async () => {
  expect(await readPage(agentWith("a€"), "stdout", 0, 3, signal)).toEqual({ text: "a", offset: 0, next: 1 });
});

test("a page of deleted output leads to the first byte that is kept", async () => {
  expect(await readPage(agentWith("one\ntwo\n", 4), "stdout", 1, 8, signal)).toEqual({ text: "", offset: 4, next: 4 });
});
