import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { directoryOrder } from "../../scripts/directory-order.mjs";

const script = fileURLToPath(new URL("../../scripts/layers.mjs", import.meta.url));

/** Runs the check on a master package that has an empty file in every part, plus `files`. A null value leaves that file out. */
function check(files: Record<string, string | null>): { status: number | null; problems: string[] } {
  const root = mkdtempSync(join(tmpdir(), "mesolite-layers-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const parts: readonly string[] = directoryOrder.master;
  const empty = Object.fromEntries(parts.map((part) => [part.endsWith("/") ? `${part}a.ts` : part, ""]));
  for (const [file, text] of Object.entries({ "../package.json": "{}", ...empty, ...files })) {
    if (text === null) continue;
    const path = join(root, "packages/master/src", file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const { status, stderr } = spawnSync(process.execPath, [script, root], { encoding: "utf8" });
  return { status, problems: stderr.split("\n").filter(Boolean) };
}

describe("the order of directories inside a package", () => {
  it("allows imports from the same part and from lower parts, and any import in a test", () => {
    const result = check({
      "api/deep/b.ts": "import { a } from '../a.ts';\nimport { b } from '../../state/a.ts';",
      "accept/b.ts": "import { a } from './operations/a.ts';",
      "state/a.test.ts": "import { a } from '../master.ts';",
    });
    expect(result).toEqual({ status: 0, problems: [] });
  });

  it.each([
    ["an import", "state/b.ts", "import { a } from '../api/a.ts';", "api/ is above state/"],
    ["a type import", "state/b.ts", "import type {\n  A,\n} from '../api/a.ts';", "api/ is above state/"],
    ["an inline type import", "state/b.ts", "type A = import('../api/a.ts').A;", "api/ is above state/"],
    ["a re-export", "state/b.ts", "export * from '../turn.ts';", "turn.ts is above state/"],
    ["an import in a listed subdirectory", "accept/operations/b.ts", "import '../a.ts';", "accept/ is above accept/operations/"],
  ])("rejects %s from a higher part", (_, file, text, message) => {
    expect(check({ [file]: text })).toEqual({ status: 1, problems: [expect.stringContaining(message)] });
  });

  it("rejects a directory that is not listed", () => {
    expect(check({ "new/a.ts": "" })).toEqual({ status: 1, problems: [expect.stringContaining("new/a.ts: is not in any part")] });
  });

  it("rejects a listed directory without files", () => {
    expect(check({ "api/a.ts": null })).toEqual({ status: 1, problems: [expect.stringContaining("api/: has no source files")] });
  });
});
