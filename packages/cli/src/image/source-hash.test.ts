import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import type { ServiceBuild } from "@mesolite/compose";
import { expect, test } from "vitest";
import { serviceBuild } from "../../test/service-build.ts";
import type { Builder } from "./build-command.ts";
import { readDockerfile } from "./dockerfile.ts";
import { sourceHash } from "./source-hash.ts";

const hashOf = (build: ServiceBuild, builder: Builder = "buildx") => sourceHash(build, builder, ["linux/amd64"], []);

test.each([
  ["", "src/a.js", true],
  [".git", ".git/index", false],
  ["*\n!**/HEAD", ".git/HEAD", true],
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
  const hashes = ["1", "2"].map((text) => hashOf(serviceBuild({ ".dockerignore": rules, [path]: text })));
  expect(new Set(await Promise.all(hashes)).size).toBe(counts ? 2 : 1);
});

test("arguments, the target, modes and an ignored Dockerfile change the hash", async () => {
  const files = { ".dockerignore": "Dockerfile", run: "" };
  const builds = [{}, {}, { args: { A: "1" } }, { options: ["--target=a"] }].map((fields) => serviceBuild(files, fields));
  chmodSync(`${builds[0]?.context}/run`, 0o755);
  builds.push(serviceBuild({ ...files, Dockerfile: "FROM other" }));
  expect(new Set(await Promise.all(builds.map((build) => hashOf(build)))).size).toBe(5);
});

test("a remote source has no hash", async () => {
  expect(await hashOf(serviceBuild({}, { contexts: { lib: "https://example.com/a.git" } }))).toBeUndefined();
});

test("a repository in the context counts with its commit and tags, which are the same in every clone", async () => {
  const [build, clone] = [serviceBuild({}), serviceBuild({})];
  const after = (script: string, { context } = build): Promise<string | undefined> => {
    const git = 'git() { command git -c user.name=test -c user.email=test@example.com "$@"; }';
    execFileSync("sh", ["-ec", `${git}; ${script}`], { cwd: context, stdio: "pipe" });
    return hashOf({ ...build, context });
  };
  const hashes = [await after("git init; git add .; git commit -m 1"), await after("git commit --allow-empty -m 2")];
  const shallow = `rm Dockerfile; git clone --depth=1 file://${build.context} .`;
  expect(await after(shallow, clone)).toBe(hashes[1]);
  hashes.push(await after("git tag v1"));
  expect(await after("git fetch --depth=1 --tags", clone)).toBe(hashes[2]);
  hashes.push(await after("printf '.git/*\\n!.git/HEAD' > .dockerignore"), await after("git switch -c other"));
  expect(new Set(hashes).size).toBe(5);
});

test.each([
  ["ADD a.tar https-proxy@2.conf $HOME/", false],
  ["ARG JAR=target/a.jar\nADD ${JAR} /", false],
  ["ADD --checksum=sha256:0 https://example.com/a /", false],
  ["RUN curl https://example.com/a", false],
  ["add --link \\\r\n# comment\r\n\r\n  http://example.com/a /", true],
  ['ADD ["a b", "https://example.com/a", "/"]', true],
  ["ADD git@example.com:a/b.git /", true],
  ["ONBUILD ADD https://example.com/a /", true],
  ["ARG GIVEN=a\nADD $GIVEN /", true],
  ["ENV A https://example.com\nENV B=$A/b\nFROM one\nADD $B /", true],
  ["ADD ${OF_THE_BASE:-a} /", true],
  ["# escape=`\nADD `\n https://example.com/a /", true],
  ["FROM tools:${V%.*}", true],
  ["# syntax=docker/dockerfile:1", false],
  ["# syntax=example.com/frontend", true],
])("whether only the engine knows the input of %j is %s", async (lines, isUnknown) => {
  const build = serviceBuild({ Dockerfile: `FROM scratch AS one\n${lines}` }, { args: { GIVEN: "https://example.com/a" } });
  expect((await hashOf(build)) === undefined).toBe(isUnknown);
});

test.each([
  [
    "ARG V=1\nARG B=x\n# FROM old\nFROM --platform=$P go:${V} AS make\nfrom $B\nCOPY --from=make a b\nCOPY --from=tools c d",
    ["go:1", "base", "tools"],
  ],
  ["\uFEFFFROM base AS base\nFROM base\nRUN --mount=type=bind,from=tools,target=/t sync --from=a", ["base", "tools"]],
  ['ARG P R="a/"\nARG I=${P:+$P/}${R}b\nARG J=${P:+p/}${R}b:${P:-1}\nFROM $J', ["a/b:1"]],
  ["FROM a AS for-amd64\nFROM for-$TARGETARCH", ["a", "for-arm64"]],
])("the base images of %j are %j", (Dockerfile, images) => {
  const build = serviceBuild({ Dockerfile }, { args: { B: "base" } });
  expect(readDockerfile(build, ["linux/amd64", "linux/arm64"]).baseImages).toEqual(images);
});
