import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Log } from "@mesolite/runtime";
import { afterAll, expect, test } from "vitest";
import { InUseError, openStore } from "./open-store.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-store-"));
afterAll(() => rmSync(dir, { recursive: true }));
const log = { error: () => {} } as unknown as Log;

test("waits for a store whose holder is about to exit, and fails if it stays locked", async () => {
  const first = await openStore("agent", dir, "work_dir", log);
  const second = openStore("agent", dir, "work_dir", log);
  await sleep(100);
  await first.close();
  const opened = await second;
  await expect(openStore("agent", dir, "work_dir", log)).rejects.toThrow(InUseError);
  await opened.close();
});
