import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

function check(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-terminology-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync("git", ["init", "--quiet", directory]);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const script = join(import.meta.dirname, "../../scripts/terminology.mjs");
  const { status, stderr } = spawnSync(process.execPath, [script, directory], { encoding: "utf8" });
  return { status, problems: stderr.split("\n").filter(Boolean) };
}

test("reports nonstandard terms in prose, identifiers and file names", () => {
  expect(check({ "a.md": "# Title\nStart it anew.", "b.ts": "const defaultPatienceMs = 1;", "open-doors.ts": "" })).toEqual({
    status: 1,
    problems: [
      'a.md:2: "anew": write again',
      'b.ts:1: "Patience": write timeout',
      'open-doors.ts: "doors": write endpoint, listener or authenticator',
    ],
  });
});

test("accepts released names, and words that only contain a term", () => {
  const text = 'GET /prospects returns { kind: "mend" }. We recommend a firewall and the wall-clock time.';
  expect(check({ "a.md": text })).toEqual({ status: 0, problems: [] });
});
