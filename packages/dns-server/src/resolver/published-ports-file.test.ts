import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { PublishedPortsFile } from "./published-ports-file.ts";

test("lists each port of the services that still publish any", async () => {
  const dir = mkdtempSync(join(tmpdir(), "published-ports-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = new PublishedPortsFile(dir, silentLog);
  file.update("/dns", ["31053/udp", "31053/tcp"]);
  file.update("/web", ["31080/tcp"]);
  file.update("/web", undefined);
  await expect.poll(() => readFileSync(join(dir, "published-ports"), "utf8")).toBe("/dns 31053/udp\n/dns 31053/tcp\n");
});
