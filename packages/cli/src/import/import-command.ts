import type { Command } from "commander";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { importMarathon, type ImportTyped } from "./import.ts";

/** Adds `import`, which so far has one thing to import. */
export function addImportCommand(program: Command): void {
  program
    .command("import")
    .description("Take over what another program keeps")
    .command("marathon")
    .description("Take over the state of Apache Marathon 1.4 to 1.11 from ZooKeeper: its apps, and the tasks that run")
    .requiredOption("--zk <url>", "what --zk of that Marathon is, such as zk://h1:2181,h2:2181/marathon")
    .option("--dry-run", "say what would be taken over and what not, and write nothing")
    .option("--to <where>", "another place for it: what --zk, or --data_dir, of the new Marathon will be")
    .option("--mesos_role <role>", "what --mesos_role of that Marathon is; before 1.9 its apps do not say", "*")
    .option("--default_network_name <name>", "what --default_network_name of that Marathon is")
    .option("--replace", "in place of what a Mesolite Marathon has there, as after an earlier import")
    .option("--force", "also when tasks would end, or lack something when they are started again, as --dry-run tells")
    .addHelpText(
      "after",
      `
Stop every Marathon there first; their tasks go on. What they have stored is only read, so that they can be started again instead.
docs/operations/migration.md has all steps, with the way back.

Examples
  mesolite import marathon --zk=zk://10.0.0.1:2181/marathon --dry-run
  mesolite import marathon --zk=zk://10.0.0.1:2181/marathon
  marathon --zk=zk://10.0.0.1:2181/marathon --master=zk://10.0.0.1:2181/mesos`,
    )
    .action((typed: ImportTyped) => {
      endWithReader();
      return report(() => importMarathon(typed));
    });
}
