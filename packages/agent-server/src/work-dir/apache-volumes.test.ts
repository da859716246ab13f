import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { rejectApacheVolumes } from "./apache-volumes.ts";
import { writeIdentityLink } from "./identity-link.ts";

test("rejects only the work directory of an Apache Mesos agent that has volumes", async () => {
  const workDir = mkdtempSync(join(tmpdir(), "apache-"));
  onTestFinished(() => rmSync(workDir, { recursive: true }));
  mkdirSync(`${workDir}/meta/slaves/S7`, { recursive: true });
  symlinkSync(`${workDir}/meta/slaves/S7`, `${workDir}/meta/slaves/latest`);
  await rejectApacheVolumes(workDir);
  mkdirSync(`${workDir}/volumes/roles/db/data`, { recursive: true });
  await expect(rejectApacheVolumes(workDir)).rejects.toThrow("such as db/data");
  rmSync(`${workDir}/meta/slaves/latest`);
  await rejectApacheVolumes(workDir);
  writeIdentityLink(workDir, "S8");
  await rejectApacheVolumes(workDir);
});
