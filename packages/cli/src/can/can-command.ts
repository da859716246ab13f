import type { Command } from "commander";
import { report } from "../report.ts";
import { actionList, can, mistakeStatus } from "./can.ts";
import { writeOut } from "../terminal/print.ts";

/** Adds `can`. */
export function addCanCommand(program: Command): void {
  program
    .command("can")
    .argument("<principal>", "who asks, or his token; ANY for somebody whom nobody authenticated")
    .argument("<action>", "one of the actions below")
    .argument("[object]", "a role, a user, a path…: what the action's rules are about", "ANY")
    .description("Say whether a file of ACLs allows something, and which of its rules decides")
    .requiredOption("--acls <file>", "the file that --acls of masters and agents names")
    .addHelpText("after", () => more())
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : mistakeStatus))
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
No cluster is asked. The exit status is 0 for yes, 1 for no, and 2 when the question or the file has a mistake.

Examples
  mesolite can marathon run_tasks root --acls=acls.json
  mesolite can ann register_frameworks eng/web --acls=acls.json
  mesolite can ANY drain_agents --acls=acls.json

Actions, and what their objects are
${actionList()}`;
}
