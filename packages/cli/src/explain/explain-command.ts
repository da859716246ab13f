import { hasMachineNames, withPublicAddresses } from "@mesolite/client";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt, masterAt } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { CommandError, report } from "../report.ts";
import { appReport } from "./app-report.ts";
import { connectionReport, explainConnection } from "./explain-connection.ts";
import { hasProblem } from "./has-problem.ts";
import { findExplanation } from "./find-explanation.ts";
import { frameworksReport } from "./role-report.ts";

interface Options extends Addresses {
  readonly to?: string;
  readonly json?: true;
  readonly exitCode?: true;
}

/** Differs from 1, so that a script can distinguish a diagnosis from a failure to get one. */
const problemExitStatus = 2;

export function addExplainCommand(program: Command): void {
  const command = program
    .command("explain")
    .argument("<name>", "app or group ID (such as /web), job ID, framework ID or name, role, or ID of a preempted task")
    .description(
      "Diagnose why an app or job is not running, a connection fails or a framework receives no offers, and suggest fixes",
    );
  addAddresses(command)
    .option("--to <host:port>", "test the connection to a name, address or app ID, such as db:5432 or statsd:8125/udp")
    .option("--json", "print the full explanation as JSON")
    .option(
      "--exit-code",
      "exit with status 2 if the app, pod, group, job or connection has a problem, and with 0 if it has none; 1 means an error",
    )
    .action((name: string, options: Options) =>
      report(() => (options.to === undefined ? explain(name, options) : testConnection(name, options.to, options))),
    );
}

async function explain(name: string, { json, exitCode, ...addresses }: Options): Promise<void> {
  const found = await findExplanation(name, addresses);
  if (exitCode && found.kind === "frameworks")
    throw new CommandError(`--exit-code applies only to apps, pods and jobs, and ${name} is a framework, a role or a task`);
  if (exitCode && found.kind === "app" && hasProblem(found.explanation)) process.exitCode = problemExitStatus;
  if (exitCode && found.kind === "group" && (await import("./explain-group.ts")).groupHasProblem(found.explanation))
    process.exitCode = problemExitStatus;
  await print(json === true ? `${JSON.stringify(found.explanation, null, 2)}\n` : await textOf(found, addresses));
}

async function testConnection(from: string, to: string, { json, exitCode, marathon }: Options): Promise<void> {
  const explanation = await explainConnection(marathon, { from, to });
  if (exitCode && !explanation.works) process.exitCode = explanation.failedStep ? problemExitStatus : 1;
  await print(json === true ? `${JSON.stringify(explanation, null, 2)}\n` : connectionReport(explanation));
}

async function textOf(found: Awaited<ReturnType<typeof findExplanation>>, { marathon, master }: Addresses): Promise<string> {
  if (found.kind === "group") return (await import("./explain-group.ts")).groupReport(found.explanation, Date.now());
  if (found.kind === "frameworks") return frameworksReport(found.explanation);
  const { explanation } = found;
  if (explanation.schedulerTaskId !== undefined) {
    const frameworks = await bestEffort(masterAt(master).explain({ taskId: explanation.schedulerTaskId }));
    return `${appReport(explanation, Date.now())}\n${frameworks ? frameworksReport(frameworks) : "The master reports no framework of this run yet.\n"}`;
  }
  const service =
    explanation.addresses && hasMachineNames() && (await bestEffort(marathonAt(marathon).services.get(explanation.appId)));
  return appReport(service ? { ...explanation, addresses: withPublicAddresses(service).addresses } : explanation, Date.now());
}
