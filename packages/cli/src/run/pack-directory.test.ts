import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { packDirectory } from "./pack-directory.ts";

/** @param script runs in the new directory */
function tree(files: Readonly<Record<string, string>>, empty: readonly string[], script = ":"): string {
  const root = mkdtempSync(join(tmpdir(), "upload-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of [...Object.keys(files), ...empty]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), files[path] ?? "");
  }
  execFileSync("sh", ["-ec", script], { cwd: root, stdio: "pipe" });
  return root;
}

/** The names of directories end with a slash. */
async function packed(directory: string): Promise<string[]> {
  const archive = join(directory, "own.tar");
  await packDirectory(directory, archive);
  const lines = execFileSync("tar", ["-tvf", archive, "--quoting-style=literal"], { encoding: "utf8" });
  return [...lines.matchAll(/^(.).*?\d:\d\d (.*?)\/?$/gm)].map(([, type, path]) => `${path}${type === "d" ? "/" : ""}`).sort();
}

test.each([":", "rm -r .git", "rm -r .git; git init; git add -f data/in.csv"])(
  "follows the ignore files of Git and Docker, with the exceptions in .mesoliteignore, after %j",
  async (script) => {
    const rules = {
      ".gitignore": "\uFEFF.env\r\n*.log\r\ndata/\r\n",
      ".dockerignore": "./build\ndata\n",
      ".mesoliteignore": "\uFEFF!data/\r\n",
      "a [b]/.gitignore": "/local\n!kept.log\n",
      "a [b]/.mesoliteignore": "/big\n!named.log\n",
    };
    const kept = [
      "data/in.csv",
      "data/more.csv",
      "local",
      "big",
      "é",
      "a [b]/build",
      "a [b]/kept.log",
      "a [b]/deep/local",
      "a [b]/l/named.log",
    ];
    const ignored = [
      ".env",
      ".git/HEAD",
      "stdout",
      "build/x",
      "data/.env",
      "a [b]/.env",
      "a [b]/local",
      "a [b]/x.log",
      "a [b]/big",
    ];
    const files = (await packed(tree(rules, [...kept, ...ignored], script))).filter((path) => !path.endsWith("/"));
    expect(files).toEqual([...Object.keys(rules), ...kept].sort());
  },
);

test("an exception in .dockerignore brings back a file of an excluded directory", async () => {
  const root = tree({ ".dockerignore": "*\n!app/*.py\n!**/labels" }, ["app/main.py", "app/x", "a/b/labels", "a/c/raw", "d/raw"]);
  expect(await packed(root)).toEqual(["a/", "a/b/", "a/b/labels", "app/", "app/main.py"]);
});

test("a subdirectory follows the rules of its checkout, and a nested checkout its own", async () => {
  const root = tree(
    { ".gitignore": ".env\n.venv/\n*.log\n", "job/lib/.gitignore": "key" },
    [".env", ".venv/lib", "private", "train.py", "tracked.log", "logs/a/old.log", "lib/key", "lib/code"].map(
      (one) => `job/${one}`,
    ),
    "git init; git add -f job/tracked.log; echo private > .git/info/exclude; git init job/lib; mkdir job/empty",
  );
  const expected = ["empty/", "lib/", "lib/.gitignore", "lib/code", "logs/", "logs/a/", "tracked.log", "train.py"];
  expect(await packed(join(root, "job"))).toEqual(expected);
});

test("a directory that Git ignores can be uploaded by its name", async () => {
  const root = tree({ ".gitignore": "out/\n.env\nmodels/*" }, ["out/a/main.js", "out/a/.env", "models/weights"], "git init");
  expect(await packed(join(root, "out/a"))).toEqual(["main.js"]);
  await expect(packed(join(root, "models"))).rejects.toThrow("all its files are ignored");
});

test("without Git, only a directory with Git's rules is refused", async () => {
  const [plain, checkout] = [tree({}, ["a"]), tree({ "a/.gitignore": ".env" }, ["a/.env"])];
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("PATH", plain);
  expect(await packDirectory(plain, join(plain, "own.tar"))).toMatchObject({ files: 1 });
  await expect(packed(checkout)).rejects.toThrow("install Git");
});
