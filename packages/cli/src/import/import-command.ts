import type { Command } from "commander";
import { report } from "../report.ts";
import { importMarathon, type ImportTyped } from "./import.ts";

export function addImportCommand(program: Command): void {
  program
    .command("import")
    .description("Import state from another system")
    .command("marathon")
    .description("Import the apps and running tasks of Apache Marathon 1.4 to 1.11 from ZooKeeper")
    .requiredOption("--zk <url>", "the --zk value of the old Marathon, such as zk://h1:2181,h2:2181/marathon")
    .option("--dry-run", "show what would and would not be imported, without writing anything")
    .option("--to <where>", "write to another location: the --zk or --data_dir value of the new Marathon")
    .option(
      "--mesos_role <role>",
      "the --mesos_role value of the old Marathon; needed because Marathon did not store the roles of apps before 1.9",
      "*",
    )
    .option("--default_network_name <name>", "the --default_network_name value of the old Marathon")
    .option("--replace", "overwrite existing Mesolite state, for example from an earlier import")
    .option(
      "--force",
      "import even if some tasks would be killed, or would lose settings when they restart; --dry-run lists these tasks",
    )
    .addHelpText(
      "after",
      `
Stop all old Marathon instances first; their tasks keep running. Their state is not modified, so you can roll back by
starting them again. See docs/classic/migration.md for the full procedure.

Examples
  mesolite import marathon --zk=zk://10.0.0.1:2181/marathon --dry-run
  mesolite import marathon --zk=zk://10.0.0.1:2181/marathon
  marathon --zk=zk://10.0.0.1:2181/marathon --master=zk://10.0.0.1:2181/mesos`,
    )
    .action((typed: ImportTyped) => report(() => importMarathon(typed)));
}
