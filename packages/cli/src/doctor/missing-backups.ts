import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { attempt, marathonAt } from "../cluster/request.ts";
import { cleanText } from "../terminal/print.ts";

/** Returns the warnings about volumes that have no current backup. */
export async function backupWarnings(marathon: string): Promise<string> {
  const { volumes } = marathonAt(marathon, agentTimeoutMs);
  const backups = await attempt(volumes.backups());
  if (backups.kind !== "found") return backups.kind === "failed" ? `The backups were not checked: ${backups.message}\n` : "";
  const { hasRepository, warnings = [] } = backups.value;
  const listed = hasRepository ? undefined : await attempt(volumes.list());
  if (listed && (listed.kind !== "found" || listed.value.length > 0))
    return 'Warning: no volume is backed up. Run "mesolite config set backup.repository LOCATION", or start Marathon with --backup_repository\n';
  return warnings.map((text) => `Warning: ${cleanText(text)}\n`).join("");
}
