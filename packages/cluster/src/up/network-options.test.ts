import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { mapServices } from "../services.ts";
import { networkOptionsOf } from "./network-options.ts";
import { defaultUpOptions } from "./up-options.ts";

function cluster() {
  const dir = mkdtempSync(`${tmpdir()}/mesolite-up-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const start = (options = {}, flags = {}) =>
    networkOptionsOf({ ...defaultUpOptions, dir, ...options }, { ...mapServices(() => []), ...flags });
  return { start, addState: () => mkdirSync(`${dir}/master`) };
}

test("a new cluster is isolated, also if its first run had no network", () => {
  const { start, addState } = cluster();
  expect(start({}, { dns: ["--vip_mode=off"] })).toBeUndefined();
  addState();
  expect(start()?.isolation).toBe(true);
});

test("a cluster from an earlier release stays open until isolation is turned on once", () => {
  const { start, addState } = cluster();
  addState();
  expect(start()?.isolation).toBe(false);
  start({ networkIsolation: "on", networkRange: "10.9.0.0/24" });
  expect(start()).toMatchObject({ isolation: true, range: { text: "10.9.0.0/24" } });
});
