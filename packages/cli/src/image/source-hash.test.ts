import { chmodSync } from "node:fs";
import { expect, test } from "vitest";
import { serviceBuild } from "../../test/service-build.ts";
import { baseImagesOf, sourceHash } from "./source-hash.ts";

test.each([
  ["", "src/a.js", true],
  ["", ".git/index", false],
  ["node_modules", "node_modules/a/b", false],
  ["node_modules", "web/node_modules/a", true],
  ["**/node_modules/", "web/node_modules/a", false],
  ["/log\r\n", "log/a", false],
  ["log", "login.js", true],
  ["*.md", "notes/a.md", true],
  ["a.b", "aXb", true],
  ["[ab]?.txt", "b1.txt", false],
  ["#a", "#a", true],
  ["*\n!src/app", "src/app/a", true],
  ["*\n!src/app", "src/test/a", false],
  ["**\n!**/*.go", "a/b/c.go", true],
  ["*\n!src\nsrc/*.log", "src/a.log", false],
])("with the .dockerignore %j, whether %s counts is %s", async (rules, path, counts) => {
  const hashes = ["1", "2"].map((text) => sourceHash(serviceBuild({ ".dockerignore": rules, [path]: text }), []));
  expect(new Set(await Promise.all(hashes)).size).toBe(counts ? 2 : 1);
});

test("arguments, the target, modes and an ignored Dockerfile change the hash", async () => {
  const files = { ".dockerignore": "Dockerfile", run: "" };
  const builds = [{}, {}, { args: { A: "1" } }, { options: ["--target=a"] }].map((fields) => serviceBuild(files, fields));
  chmodSync(`${builds[0]?.context}/run`, 0o755);
  builds.push(serviceBuild({ ...files, Dockerfile: "FROM other" }));
  expect(new Set(await Promise.all(builds.map((build) => sourceHash(build, [])))).size).toBe(5);
});

test("a remote source has no hash", async () => {
  expect(await sourceHash(serviceBuild({}, { contexts: { lib: "https://example.com/a.git" } }), [])).toBeUndefined();
});

test("the base images exclude stages and comments", () => {
  const Dockerfile =
    "ARG V=1\nARG B=x\n# FROM old\nFROM --platform=$P go:${V} AS make\nfrom $B\nCOPY --from=make a b\nCOPY --from=tools c d";
  expect(baseImagesOf(serviceBuild({ Dockerfile }, { args: { B: "base" } }))).toEqual(["go:1", "base", "tools"]);
});
