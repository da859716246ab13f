import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";
import { expect, onTestFinished, test } from "vitest";
import { thirdPartyLicenses } from "../../scripts/third-party-licenses.mjs";

test("the built package has the licences of the libraries in its programs and its web UI", () => {
  const text = readFileSync(new URL("../../dist/third-party-licenses.txt", import.meta.url), "utf8");
  const entries = new Map(text.split(/\n+={100}\n+/).map((entry) => [entry.split(" ", 1)[0], entry]));
  // scheduler is an indirect dependency, and xterm is loaded lazily.
  for (const name of ["commander", "react", "scheduler", "@mantine/core", "@tanstack/react-query", "@xterm/xterm", "uplot"])
    expect(entries.get(name), name).toContain("Permission is hereby granted");
});

test("each bundle adds its libraries once, and a library without a licence fails the build", async () => {
  const root = mkdtempSync(join(tmpdir(), "mesolite-licenses-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const file = join(root, "licenses.txt");
  async function bundle(name: string, license?: string): Promise<void> {
    const directory = join(root, "node_modules", name);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "package.json"), JSON.stringify({ name, version: "1.0.0", license: "ISC" }));
    writeFileSync(join(directory, "index.js"), "export const a = 1;");
    if (license !== undefined) writeFileSync(join(directory, "LICENSE"), license);
    await build({ input: join(directory, "index.js"), plugins: [thirdPartyLicenses(file)], output: { dir: join(root, "out") } });
  }
  for (const name of ["b", "@scope/a", "b"]) await bundle(name, `Terms of ${name}\n`);
  expect(readFileSync(file, "utf8").match(/Terms of .*/g)).toEqual(["Terms of @scope/a", "Terms of b"]);
  await expect(bundle("c")).rejects.toThrow("has no licence file");
});
