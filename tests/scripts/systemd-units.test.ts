import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const directory = join(repository, "systemd");

test("systemd-analyze accepts the units, and they run the package's programs", (context) => {
  need(context, "systemdAnalyze");
  const scratch = scratchDir("units");
  try {
    // systemd-analyze rejects programs that are not installed, so point the units at the checkout.
    const files = readdirSync(directory).map((name) => {
      const file = join(scratch.path, name);
      writeFileSync(file, readFileSync(join(directory, name), "utf8").replace(/^ExecStart=/m, `$&${repository}/bin/`));
      return file;
    });
    expect(files).toHaveLength(5);
    const { status, stdout, stderr } = spawnSync("systemd-analyze", ["verify", ...files], { encoding: "utf8" });
    expect({ status, told: stdout + stderr }).toEqual({ status: 0, told: "" });
  } finally {
    scratch.remove();
  }
});

test("stopping or restarting the agent unit kills no tasks", () => {
  expect(readFileSync(join(directory, "mesos-slave.service"), "utf8")).toMatch(/^KillMode=process$/m);
});

test("the package includes the units", () => {
  const { files } = JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as { files: string[] };
  expect(files).toContain("systemd");
});
