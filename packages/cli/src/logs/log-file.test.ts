import { describe, expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import type { Task } from "../cluster/task.ts";
import { type LogFile, logFile, startOfLines } from "./log-file.ts";

interface ServedFile {
  bytes?: Buffer | undefined;
  /** Log rotation has deleted the bytes before this offset. */
  readonly first?: number;
}

/**
 * Starts a mock agent that serves one file like a real agent: at most 64 KiB per response, with invalid UTF-8 replaced by U+FFFD.
 */
function agentWith(file: ServedFile, prefix = ""): Promise<string> {
  return serve(({ url = "" }, response) => {
    const { pathname, searchParams: query } = new URL(url, "http://agent");
    if (!pathname.startsWith(`${prefix}/files/`) || file.bytes === undefined) return response.writeHead(404).end();
    if (pathname.endsWith("/download")) return response.end(file.bytes);
    const requested = Number(query.get("offset"));
    const [offset, length] = [
      requested < 0 ? requested : Math.max(requested, file.first ?? 0),
      Math.min(65_536, Number(query.get("length"))),
    ];
    const size = file.bytes.length;
    const isBeyond = offset < 0 || offset >= size;
    const data = isBeyond ? "" : file.bytes.subarray(offset, offset + length).toString();
    return response.end(JSON.stringify({ offset: isBeyond ? size : offset, data }));
  });
}

const task: Task = {
  id: "t",
  app: "t",
  framework: "f",
  frameworkId: "F",
  executorId: "t",
  agentId: "S0",
  host: "h",
  ports: [],
  state: "running",
  hasEnded: false,
  sinceMs: 0,
};
const unreachable = "http://127.0.0.1:1";

async function openFile(file: ServedFile): Promise<LogFile> {
  return logFile(task, "stdout", { master: await agentWith(file, "/agents/S0"), marathon: unreachable });
}

async function textFrom(file: LogFile, offset: number): Promise<string> {
  let text = "";
  for (let at = offset; ;) {
    const page = await file.read(at);
    if (page.next === at) return text;
    text += page.text;
    at = page.next;
  }
}

test("preserves characters that span two responses", async () => {
  const text = `x${"äö€😀\n".repeat(20_000)}`;
  expect(await textFrom(await openFile({ bytes: Buffer.from(text) }), 0)).toBe(text);
});

test("reads a binary file to its end exactly once", async () => {
  const bytes = Buffer.alloc(150_000, 0xff);
  expect(await textFrom(await openFile({ bytes }), 0)).toHaveLength(150_000);
});

describe("the last lines", () => {
  const lines = Array.from({ length: 30_000 }, (_, i) => `line ${i} ä€`);
  test.each([
    ["within one response", 3],
    ["across many responses", 12_345],
    ["all", 30_000],
    ["more than there are", 40_000],
  ])("%s", async (_, count) => {
    for (const end of ["\n", ""]) {
      const file = await openFile({ bytes: Buffer.from(lines.join("\n") + end) });
      expect(await textFrom(file, await startOfLines(file, count, await file.size()))).toBe(lines.slice(-count).join("\n") + end);
    }
  });

  test("handles empty lines and lines longer than one response", async () => {
    const long = [`a${"ä".repeat(70_000)}`, "", `b${"€".repeat(70_000)}`, ""];
    const file = await openFile({ bytes: Buffer.from(`${long.join("\n")}\n`) });
    for (const count of [1, 2, 3, 4]) {
      const wanted = `${long.slice(-count).join("\n")}\n`;
      expect((await file.size()) - (await startOfLines(file, count, await file.size()))).toBe(Buffer.byteLength(wanted));
    }
    expect(await startOfLines(file, 0, await file.size())).toBe(await file.size());
  });
});

test("rereads a truncated file from the start, and treats a missing file as empty", async () => {
  const served: { bytes?: Buffer } = {};
  const file = await openFile(served);
  expect([await file.size(), await file.read(0)]).toEqual([0, { text: "", next: 0 }]);
  served.bytes = Buffer.from("a longer text");
  expect(await file.read(0)).toEqual({ text: "a longer text", next: 13 });
  served.bytes = Buffer.from("new");
  expect(await file.read(13)).toEqual({ text: "", next: 0 });
});

test("a file that is missing while its agent restarts is not read again from its beginning", async () => {
  expect(await (await openFile({})).read(13)).toEqual({ text: "", next: 13 });
});

test.each(["text\n", "caf\xe9\n"])("a read of %j that starts in deleted output reports what it skipped", async (line) => {
  const file = await openFile({ bytes: Buffer.from(line.repeat(100), "latin1"), first: 400 });
  expect(await file.read(15)).toMatchObject({ next: 500, deletedBytes: 385 });
});

test("the last lines of a rotated log reach back to the first byte that is kept", async () => {
  const file = await openFile({ bytes: Buffer.from("line\n".repeat(40_000)), first: 100_000 });
  expect(await startOfLines(file, 19_999, 200_000)).toBe(100_005);
  expect(await startOfLines(file, 30_000, 200_000)).toBe(0);
});

test("falls back to the agent if the master has no proxy route, and reports if no server responds", async () => {
  const other = await agentWith({ bytes: Buffer.from("x") }, "/elsewhere");
  const agentAddress = (await agentWith({ bytes: Buffer.from("of the agent") })).replace("http://", "");
  const file = logFile({ ...task, agentAddress }, "stdout", { master: other, marathon: unreachable });
  expect(await textFrom(file, 0)).toBe("of the agent");
  await expect(logFile(task, "stdout", { master: unreachable, marathon: unreachable }).size()).rejects.toThrow(
    "No response from",
  );
});
