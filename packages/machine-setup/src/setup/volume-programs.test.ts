import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { missingVolumePrograms } from "@mesolite/member-server/parts";
import { installVolumePrograms } from "./volume-programs.ts";

const installs = 'for name; do case $name in restic | rsync) /bin/cp "$0" "$PATH/$name";; esac; done';

/** Runs the installation with only these scripts in PATH. */
async function install(scripts: Record<string, string>, { uid = 0, consents = true } = {}) {
  const bin = mkdtempSync(join(tmpdir(), "volume-programs-"));
  writeFileSync(join(bin, "calls"), "");
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\necho ${name} "$@" >> "$PATH/calls"\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", bin);
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(uid);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    getuid.mockRestore();
    rmSync(bin, { recursive: true });
  });
  const lines: string[] = [];
  await installVolumePrograms({ mayInstall: async () => consents, report: (line) => void lines.push(line) });
  return { calls: readFileSync(join(bin, "calls"), "utf8"), output: lines.join("\n") };
}

test.each([
  [{ "apt-get": installs }, /^apt-get update\napt-get install --yes .* restic rsync openssh-client\n$/],
  [{ "apt-get": `[ $1 = install ] && ${installs}`, rsync: "", ssh: "" }, /install .*=120 restic\n$/],
  [{ dnf: installs }, /^dnf install --assumeyes .* restic rsync\n$/],
  [{ "apt-get": installs, restic: "", rsync: "" }, /^$/],
])("installs what is missing (%#)", async (scripts, expected) => {
  const { calls, output } = await install(scripts);
  expect(calls).toMatch(expected);
  expect(output).not.toContain("Warning");
  expect(missingVolumePrograms()).toEqual([]);
});

test("only warns without consent", async () => {
  const result = await install({ "apt-get": installs }, { consents: false });
  expect(result).toEqual({ calls: "", output: expect.stringMatching(/apt install restic rsync.*--install-packages/) });
});

test.each([
  [{ "apt-get": "echo E: no such package >&2; exit 100" }, 0, /no such package\nWarning: .*sudo apt install restic rsync$/],
  [{ "apt-get": installs }, 1000, /^Warning: .*sudo apt install restic rsync$/],
  [{ dnf: "", rsync: "" }, 0, /sudo dnf install restic.*EPEL/],
  [{}, 0, /package manager$/],
])("gives advice that fits the machine if it cannot install (%#)", async (scripts, uid, expected) => {
  const { output } = await install(scripts, { uid });
  expect(output).toMatch(expected);
  expect(output).not.toContain("--install-packages");
});
