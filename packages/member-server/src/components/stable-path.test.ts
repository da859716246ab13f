import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { stablePath } from "./stable-path.ts";

const program = "versions/20/bin/node";

test.each([
  { title: "a link in PATH", link: "bin/node", to: program, expected: "bin/node" },
  { title: "a linked directory in PATH", link: "bin", to: dirname(program), expected: "bin/node" },
  { title: "the link of a snap", link: "versions/current", to: "versions/20", expected: "versions/current/bin/node" },
  { title: "the link that started the process", link: "started/node", to: program, expected: "started/node" },
  { title: "no link to another version", link: "bin/node", to: "versions/18/bin/node", expected: program },
  { title: "no link of a shell session", link: "fnm_multishells/1/node", to: program, expected: program },
])("a unit names $title", ({ link, to, expected }) => {
  const scratch = scratchDir("stable-path");
  onTestFinished(() => scratch.remove());
  onTestFinished(() => void vi.unstubAllEnvs());
  const at = (path: string): string => join(realpathSync(scratch.path), path);
  for (const path of [program, "versions/18/bin/node"]) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), "");
  }
  mkdirSync(dirname(at(link)), { recursive: true });
  symlinkSync(at(to), at(link));
  vi.stubEnv("PATH", [dirname(program), "fnm_multishells/1", "bin"].map(at).join(":"));
  expect(stablePath(at(program), at("started/node"))).toBe(at(expected));
});
