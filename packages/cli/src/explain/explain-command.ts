import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { exitOnBrokenPipe, print } from "../terminal/print.ts";
import { report } from "../report.ts";
import { appReport } from "./app-report.ts";
import { findExplanation } from "./find-explanation.ts";
import { frameworksReport } from "./role-report.ts";

export function addExplainCommand(program: Command): void {
  const command = program
    .command("explain")
    .argument("<name>", "app ID (such as /web), job ID, framework ID or name, role, or ID of a preempted task")
    .description("Diagnose why an app or job is not running or a framework receives no offers, and suggest fixes");
  addAddresses(command)
    .option("--json", "print the full explanation as JSON")
    .action((name: string, options: Addresses & { readonly json?: true }) => {
      exitOnBrokenPipe();
      return report(() => explain(name, options));
    });
}

async function explain(name: string, { json, ...addresses }: Addresses & { readonly json?: true }): Promise<void> {
  const found = await findExplanation(name, addresses);
  await print(json === true ? `${JSON.stringify(found.explanation, null, 2)}\n` : textOf(found));
}

function textOf(found: Awaited<ReturnType<typeof findExplanation>>): string {
  return found.kind === "app" ? appReport(found.explanation, Date.now()) : frameworksReport(found.explanation);
}
