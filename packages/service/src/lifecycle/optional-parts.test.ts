import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { openLog } from "../logging/open-log.ts";

test("a failure is tolerated only with the setting that has worked", () => {
  const dir = mkdtempSync(`${tmpdir()}/mesolite-parts-`);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    rmSync(dir, { recursive: true });
  });
  const open = (name: string) => openLog("master", { logging_level: "info", work_dir: dir, log_dir: `${dir}/${name}` });
  expect(open("log").file).toBeDefined();
  rmSync(`${dir}/log`, { recursive: true });
  writeFileSync(`${dir}/log`, "");
  expect(() => open("log/other")).toThrow("--log_dir=");
  expect([open("log").file, open("log").file]).toEqual([undefined, undefined]);
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining("Running without log_dir"));
});
