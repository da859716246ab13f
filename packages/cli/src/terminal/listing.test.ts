import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { CommandError } from "../report.ts";
import { type Listing, type ListingOptions, showListing, table } from "./listing.ts";

function listOf(names: readonly string[], warnings?: readonly string[]): Listing {
  const rows = names.map((name) => [name]);
  return { json: names, text: (width) => table(["APP"], rows, width), empty: "There are no apps.", warnings };
}

/** Runs a listing whose queries have the given results, and returns each write. */
async function writesOf(options: ListingOptions, results: readonly (Listing | Error)[], terminal = {}) {
  const writes = { stdout: [] as string[], stderr: [] as string[] };
  const streamTo = (list: string[]) =>
    new Writable({
      write(chunk: Buffer, _, done) {
        list.push(chunk.toString());
        done();
      },
    });
  const remaining = [...results];
  const query = async (): Promise<Listing> => {
    const result = remaining.shift()!;
    if (result instanceof Error) throw result;
    return result;
  };
  const stdout = Object.assign(streamTo(writes.stdout), terminal);
  await showListing(options, query, { stdout, stderr: streamTo(writes.stderr), wait: async () => remaining.length > 0 });
  return writes;
}

test("prints the table on stdout and the warnings on stderr", async () => {
  expect(await writesOf({}, [listOf(["/a"], ["careful"])])).toEqual({ stdout: ["APP\n/a\n"], stderr: ["careful\n"] });
});

test("an empty listing prints a message on stderr, or an empty JSON array", async () => {
  expect(await writesOf({}, [listOf([])])).toEqual({ stdout: [], stderr: ["There are no apps.\n"] });
  expect(await writesOf({ json: true }, [listOf([])])).toEqual({ stdout: ["[]\n"], stderr: [] });
});

test("a watch on a pipe prints only changes", async () => {
  const results = [listOf(["/a"]), listOf(["/a"]), listOf(["/a", "/b"])];
  expect((await writesOf({ watch: true }, results)).stdout).toEqual(["APP\n/a\n", "\nAPP\n/a\n/b\n"]);
  expect((await writesOf({ watch: true, json: true }, results)).stdout).toEqual(['["/a"]\n', '["/a","/b"]\n']);
});

test("a watch reports an outage once and continues, but fails if the first query fails", async () => {
  const down = new CommandError("No response");
  expect(await writesOf({ watch: true }, [listOf(["/a"]), down, down, listOf(["/b"])])).toEqual({
    stdout: ["APP\n/a\n", "\nAPP\n/b\n"],
    stderr: ["No response\nThe output may be out of date. Retrying.\n"],
  });
  await expect(writesOf({ watch: true }, [down])).rejects.toBe(down);
});

test("a watch on a terminal redraws the screen within its size, and escapes control characters", async () => {
  const results = [listOf(["/a"]), listOf(["/a-very-long-name-of-an-app", "/b", "/c", "/d"], ["\u001b[2J"])];
  const { stdout } = await writesOf({ watch: true }, results, { isTTY: true, columns: 16, rows: 5 });
  const lines = stdout[1]!.replace("\u001b[H", "").replaceAll("\u001b[K", "").split("\n");
  expect(lines).toEqual([expect.not.stringContaining("\u001b"), "APP", "/a-very-long-na…", "… 3 more lines", "\u001b[J"]);
});
