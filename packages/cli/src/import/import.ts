import * as takeover from "@mesolite/marathon-server/import";
import { print, writeErr } from "../terminal/print.ts";
import { CommandError } from "../report.ts";
import { importReport } from "./import-report.ts";

export interface ImportTyped {
  readonly zk: string;
  readonly dryRun?: true;
  readonly to?: string;
  readonly mesos_role: string;
  readonly default_network_name?: string;
  readonly replace?: true;
  readonly force?: true;
}

const logLine = (message: string): void => writeErr(`${message}\n`);

/**
 * Prints the report before anything is written.
 * @throws an error that has an exit status
 */
export async function importMarathon(typed: ImportTyped): Promise<void> {
  const { zk, to, mesos_role: role, default_network_name: defaultNetworkName, replace = false } = typed;
  const where = takeover.withoutCredentials(to ?? zk);
  // The flags for starting Marathon on the imported state. With --zk, Marathon stores its state in ZooKeeper, so --data_dir
  // requires a direct master address.
  const flags = where.startsWith("zk://")
    ? `--zk=${where} and its other existing flags`
    : `--data_dir=${where} and --master=HOST:PORT, and without --zk`;
  let isWritten = false;
  await takeover.importMarathon(
    {
      zk,
      to,
      defaults: { role, defaultNetworkName },
      replace,
      log: { debug: () => {}, info: logLine, warn: logLine, error: logLine },
    },
    async (found) => {
      await print(importReport(takeover.withoutCredentials(zk), found));
      if (typed.dryRun) return false;
      refuse(found, typed.force === true);
      isWritten = true;
      return true;
    },
  );
  await print(
    isWritten
      ? `\nImport complete. Now start Marathon with ${flags}\n`
      : "\nNothing was written. Run the command without --dry-run to import\n",
  );
}

function refuse({ blockers, takeover: { warnings } }: takeover.Found, isForced: boolean): void {
  const [blocker] = blockers;
  if (blocker !== undefined) throw new CommandError(`Nothing was written: ${blocker}`);
  const harms = warnings.some(({ kind }) => kind === "ends" || kind === "lacks" || kind === "orphans");
  if (harms && !isForced)
    throw new CommandError("Nothing was written because of the problems listed above. Use --force to import anyway");
}
