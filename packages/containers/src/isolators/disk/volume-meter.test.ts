import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { VolumeMeter } from "./volume-meter.ts";

it("sees new data on request, and a directory that vanishes and returns", async () => {
  const [root, meter] = [mkdtempSync(`${tmpdir()}/volume-meter-`), new VolumeMeter()];
  onTestFinished(() => {
    meter.close();
    rmSync(root, { recursive: true });
  });
  const path = `${root}/it's a volume`;
  const size = (isFresh: boolean) =>
    expect.poll(async () => (await meter.measure([path], isFresh)).get(path), { timeout: 20_000 });
  mkdirSync(path);
  await size(true).toBeLessThan(2 ** 20);
  writeFileSync(`${path}/rows`, randomBytes(2 ** 20));
  await size(true).toBeGreaterThanOrEqual(2 ** 20);
  renameSync(path, `${root}/away`);
  await size(false).toBe("missing");
  renameSync(`${root}/away`, path);
  await size(false).toBeGreaterThanOrEqual(2 ** 20);
});
