import type { Command } from "commander";
import { report } from "../report.ts";
import { actionList, can, usageErrorStatus } from "./can.ts";
import { writeOut } from "../terminal/print.ts";

export function addCanCommand(program: Command): void {
  program
    .command("can")
    .argument("<principal>", "principal name or token; ANY for an unauthenticated client")
    .argument("<action>", "one of the actions listed below")
    .argument("[object]", "the object of the action, such as a role, a user or a path", "ANY")
    .description("Check whether an ACL file allows an action, and show the rule that applies")
    .requiredOption("--acls <file>", "ACL file, in the format of --acls of the master and agents")
    .addHelpText("after", () => more())
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : usageErrorStatus))
    .action((principal: string, action: string, object: string, { acls }: { readonly acls: string }) =>
      report(async () => {
        const { text, exitStatus } = can({ principal, action, object, acls });
        writeOut(text);
        process.exitCode = exitStatus;
      }),
    );
}

function more(): string {
  return `
This command does not contact a cluster. The exit status is 0 if the action is allowed, 1 if it is denied, and 2 if the
arguments or the file are invalid.

Examples
  mesolite can marathon run_tasks root --acls=acls.json
  mesolite can ann register_frameworks eng/web --acls=acls.json
  mesolite can ANY drain_agents --acls=acls.json

Actions and their object types
${actionList()}`;
}
