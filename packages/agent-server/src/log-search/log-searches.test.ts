import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogSearchResult } from "@mesolite/agent";
import type { LogGap, LogQuery } from "@mesolite/api";
import { AgentClient } from "@mesolite/client";
import { attachedFiles, type HttpRequest, listenHttp } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { LogSearches } from "./log-searches.ts";

async function searchIn(log: string, query: Omit<LogQuery, "app">): Promise<{ lines: string[]; gaps: LogGap[] }> {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-search-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "stdout"), log);
  const files = attachedFiles();
  files.attach("/task", directory);
  const found = { sandboxes: () => [{ taskId: "web.1", path: "/task" }], keptSinceMs: 0 } as unknown as LogSearchResult;
  const server = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    listener: ({ url }, response) => {
      const request = { query: new URL(url!, "http://agent").searchParams, response } as HttpRequest;
      void new LogSearches(files).respond(request, found, { host: "a", nowMs: Date.now(), mayRead: () => true });
    },
  });
  onTestFinished(() => server.close());
  const [lines, gaps]: [string[], LogGap[]] = [[], []];
  const client = new AgentClient({ url: `http://127.0.0.1:${server.port}` });
  for await (const record of client.logs({ app: "/web", framework_id: "f", ...query })) {
    lines.push(...(record.lines ?? []).map(({ text }) => text));
    gaps.push(...(record.gaps ?? []));
  }
  return { lines: query.last === undefined ? lines : lines.toReversed(), gaps };
}

test.each([undefined, 10])("returns long lines whole (last: %s)", async (last) => {
  const long = [150_000, 1_000_000].map((bytes) => `Start ${"é".repeat(bytes / 2)} Ende`);
  const log = `${long[0]}\nshort\n${long[1]}\n${long[0]}`;
  for (const [grep, count] of [
    ["^start.*ENDE$", 3],
    ["Ende", 3],
    ["", 4],
  ] as const) {
    const { lines, gaps } = await searchIn(log, { grep, ignoreCase: grep !== "Ende", last });
    expect([lines.length, gaps]).toEqual([count, []]);
    expect(lines.every((line) => [...long, "short"].includes(line))).toBe(true);
  }
});

test.each([undefined, 10])("splits a line beyond the limit between characters, and reports it (last: %s)", async (last) => {
  const line = `a${"错".repeat(800_000)}b`;
  const { lines, gaps } = await searchIn(`first\n${line}\nlast\n`, { grep: "错", last });
  expect([lines.length, lines.join("") === line, gaps.map(({ reason }) => reason)]).toEqual([3, true, ["split"]]);
});

test("fails if the pattern is too slow", async () => {
  await expect(searchIn(`${"a".repeat(100)} b\n`, { grep: "(a+)+b" })).rejects.toMatchObject({ code: "patternTooSlow" });
});
