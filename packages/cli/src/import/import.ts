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

const say = (message: string): void => writeErr(`${message}\n`);

/** What is found is printed before anything is written. @throws what carries an exit status */
export async function importMarathon(typed: ImportTyped): Promise<void> {
  const { zk, to, mesos_role: role, default_network_name: defaultNetworkName, replace = false } = typed;
  const where = takeover.withoutCredentials(to ?? zk);
  // A Marathon that finds its masters in ZooKeeper keeps its state there as well.
  const flags = where.startsWith("zk://")
    ? `--zk=${where} and the other flags that it had`
    : `--data_dir=${where}, without --zk, and with HOST:PORT of the master as --master`;
  let isWritten = false;
  await takeover.importMarathon(
    { zk, to, defaults: { role, defaultNetworkName }, replace, log: { debug: () => {}, info: say, warn: say, error: say } },
    async (found) => {
      await print(importReport(takeover.withoutCredentials(zk), found));
      if (typed.dryRun) return false;
      refuse(found, typed.force === true);
      isWritten = true;
      return true;
    },
  );
  await print(
    isWritten ? `\nTaken over. Now start Marathon with ${flags}\n` : "\nNothing was written. Without --dry-run it is\n",
  );
}

function refuse({ hindrances, takeover: { remarks } }: takeover.Found, isForced: boolean): void {
  const [hindrance] = hindrances;
  if (hindrance !== undefined) throw new CommandError(`Nothing was written: ${hindrance}`);
  const harms = remarks.some(({ kind }) => kind === "ends" || kind === "lacks" || kind === "orphans");
  if (harms && !isForced)
    throw new CommandError("Nothing was written, because of what is said above. --force does it all the same");
}
