import type { ConnectionExplanation, ConnectionQuery } from "@mesolite/api";
import { connectionStepText, withMachineNames } from "@mesolite/client";
import { change, marathonAt, MissingRouteError } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { cleanText } from "../terminal/print.ts";
import { joined } from "./layout.ts";

/** Marathon waits up to nine seconds for the agents. */
const timeoutMs = 20_000;

/** @throws CommandError */
export async function explainConnection(marathon: string, query: ConnectionQuery): Promise<ConnectionExplanation> {
  try {
    return await change(`${query.from} to ${query.to}`, marathonAt(marathon, timeoutMs).networks.explain(query));
  } catch (error) {
    if (!(error instanceof MissingRouteError)) throw error;
    throw new CommandError("This Marathon cannot test connections: it is Apache Marathon");
  }
}

export function connectionReport({ from, to, works, failedStep, steps }: ConnectionExplanation): string {
  const verdict = works ? "works" : failedStep ? `fails at the ${failedStep} step` : "could not be confirmed";
  const rows = steps.map(({ step, status, code, text }) =>
    `  ${step.padEnd(10)}${(status === "failed" ? "FAILED" : status).padEnd(9)}${status === "skipped" ? "" : cleanText(connectionStepText({ code }, text))}`.trimEnd(),
  );
  const fixes = new Set(steps.flatMap(({ fix }) => (fix === undefined ? [] : cleanText(withMachineNames(fix)))));
  return joined([cleanText(`The connection from ${from} to ${to} ${verdict}.`), "", ...rows, "", ...fixes]);
}
