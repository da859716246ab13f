import { chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseDockerConfig } from "./registry-auth.ts";
import { readHomeConfig, readSandboxConfig } from "./sandbox-config.ts";

const auths = { "r.example:5000": { auth: Buffer.from("u:p").toString("base64") } };
let directory = "";
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "mesolite-config-"))));
afterEach(() => rmSync(directory, { recursive: true }));

function put(name: string, value: unknown): void {
  mkdirSync(join(directory, ".docker"), { recursive: true });
  writeFileSync(join(directory, name), typeof value === "string" ? value : JSON.stringify(value));
}

test("prefers .docker/config.json to .dockercfg, and returns nothing if neither exists", () => {
  expect(readSandboxConfig(directory, undefined)).toEqual({});
  put(".dockercfg", { old: { auth: "eA==" } });
  expect(readSandboxConfig(directory, undefined)).toEqual({ config: { auths: { old: { auth: "eA==" } } } });
  put(".docker/config.json", { auths });
  expect(readSandboxConfig(directory, undefined)).toEqual({ config: { auths } });
});

test("reads the `docker login` credentials of the agent's user in both formats", () => {
  expect(readHomeConfig(join(directory, "none"))).toEqual({});
  put(".dockercfg", { "https://index.docker.io/v1/": { auth: "eA==", email: "x" } });
  expect(readHomeConfig(directory).config?.auths).toHaveProperty(["https://index.docker.io/v1/"]);
  put(".docker/config.json", "secret");
  expect(readHomeConfig(directory)).toEqual({
    warning: ".docker/config.json of the agent's user was ignored: it is not valid JSON",
  });
  expect(parseDockerConfig('{"r.example":{"auth":"eA=="}}')).toEqual({ auths: { "r.example": { auth: "eA==" } } });
  expect(parseDockerConfig('{"auths":{},"credsStore":"x"}')).toEqual({ auths: {}, credsStore: "x" });
  expect(parseDockerConfig("{}")).toEqual({});
});

test.each([
  ["secret", "it is not valid JSON"],
  ["[]", "it is not a JSON object"],
  [{ auths: 3 }, '"auths" is not an object'],
  [" ".repeat(2 ** 20 + 1), "it is larger than 1048576 bytes"],
])("ignores %j", (value, why) => {
  put(".docker/config.json", value);
  expect(readSandboxConfig(directory, undefined)).toEqual({ warning: `.docker/config.json in the sandbox was ignored: ${why}` });
});

test("does not read a file that the task does not own", (context) => {
  const elsewhere = join(directory, "elsewhere");
  mkdirSync(elsewhere);
  writeFileSync(join(elsewhere, "config.json"), JSON.stringify({ auths }));
  symlinkSync(elsewhere, join(directory, ".docker"));
  expect(readSandboxConfig(directory, undefined).warning).toContain("its path contains a symbolic link");
  rmSync(join(directory, ".docker"));
  mkdirSync(join(directory, ".docker"));
  symlinkSync(join(elsewhere, "config.json"), join(directory, ".docker/config.json"));
  expect(readSandboxConfig(directory, undefined).warning).toContain("ELOOP");
  rmSync(join(directory, ".docker/config.json"));
  put(".docker/config.json", { auths });
  if (process.getuid?.() !== 0) context.skip("needs root");
  const nobody = { name: "nobody", uid: 65_534, gid: 65_534, groups: [] };
  expect(readSandboxConfig(directory, nobody).warning).toContain("it does not belong to the task's user");
  chownSync(join(directory, ".docker/config.json"), 65_534, 65_534);
  expect(readSandboxConfig(directory, nobody).config).toEqual({ auths });
});
