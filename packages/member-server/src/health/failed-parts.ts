import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterWarning, ComponentName } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { optionalPartsDir, type PartRecord } from "@mesolite/service";
import { readRegularFile } from "../machine/machine-files.ts";

/** No daemon has more, and a machine's report has a size limit. */
const maxParts = 8;

/** Returns a warning for each optional part that a daemon runs without. Never rejects. */
export async function failedPartWarnings(daemon: ComponentName, workDir: string): Promise<ClusterWarning[]> {
  const dir = optionalPartsDir(workDir);
  const names = (await readdir(dir).catch(() => [])).filter((name) => /^\w+$/.test(name));
  const warnings: ClusterWarning[] = [];
  for (const name of names.slice(0, maxParts)) {
    const failure: unknown = await readRegularFile(join(dir, name))
      .then((bytes) => (JSON.parse(bytes.toString()) as PartRecord).failure)
      .catch(() => undefined);
    if (typeof failure !== "string") continue;
    const cause = oneLine(failure.replace(new RegExp(`^${daemon}: `), ""), 600);
    warnings.push({ code: "partFailing", part: daemon, text: `${daemon} runs without ${name}: ${cause}` });
  }
  return warnings;
}
