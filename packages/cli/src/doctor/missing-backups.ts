import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { cleanText } from "../terminal/print.ts";

/** Returns the warnings about volumes that have no current backup. */
export async function backupWarnings(marathon: string): Promise<string> {
  const { volumes } = marathonAt(marathon, agentTimeoutMs);
  const { hasRepository = true, warnings = [] } = (await bestEffort(volumes.backups())) ?? {};
  if (!hasRepository && (await bestEffort(volumes.list()))?.length)
    return 'Warning: no volume is backed up. Run "mesolite config set backup.repository LOCATION", or start Marathon with --backup_repository\n';
  return warnings.map((text) => `Warning: ${cleanText(text)}\n`).join("");
}
