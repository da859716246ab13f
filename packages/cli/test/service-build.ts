import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ServiceBuild } from "@mesolite/compose";
import { onTestFinished } from "vitest";

/** Returns a build whose context is a new directory with the given files. */
export function serviceBuild(files: Readonly<Record<string, string>>, fields: Partial<ServiceBuild> = {}): ServiceBuild {
  const context = mkdtempSync(join(tmpdir(), "mesolite-build-"));
  onTestFinished(() => rmSync(context, { recursive: true }));
  for (const [name, content] of Object.entries({ Dockerfile: "FROM scratch", ...files })) {
    mkdirSync(join(context, name, ".."), { recursive: true });
    writeFileSync(join(context, name), content);
  }
  const empty = { args: {}, contexts: {}, secrets: [], platforms: [], tags: [], options: [], localOptions: [] };
  return { context, dockerfile: undefined, inline: undefined, ...empty, ...fields };
}
