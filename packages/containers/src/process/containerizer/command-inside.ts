/** Runs additional commands inside a container: checks and interactive sessions. */
import { join } from "node:path";
import { type CheckProbe, type CheckResult, isRunnable } from "@mesolite/base";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import { within } from "../../deadline.ts";
import { commandResult, commandTimedOut } from "../../probe/command-result.ts";
import { probeHttp, probeTcp, type SourceFor } from "../../probe/network-probes.ts";
import { hostSeenFromOutside } from "../../probe/probe-host.ts";
import type { ProcessContext } from "../../sessions/process-session.ts";
import type { ProcessPlan } from "../apply-plan.ts";
import { type LogPipes, unrunnable } from "../launch-script.ts";
import type { ProcessContainer } from "./process-container.ts";
import type { ScriptRunner } from "../script-runner.ts";

/**
 * Returns the context for running a check or a session in a container. The command runs with the container's privileges and
 * namespaces, and counts against the container's limits. It is killed when the container is killed.
 */
export function contextIn(container: ProcessContainer, runner: ScriptRunner, cgroups: Cgroups | undefined): ProcessContext {
  const { containerId, user, readOnly, linux, plan, pid } = container;
  const joins = cgroups?.pids(containerId) ? cgroups.joins(containerId) : [];
  return { runner, user, joins, readOnly, linux, plan, namespacePid: pid };
}

/** @param pipes the FIFOs of a container whose output goes through the log writer */
export async function probeByCommand(
  { runner, ...context }: ProcessContext,
  probe: Extract<CheckProbe, { kind: "command" }>,
  timeoutMs: number,
  pipes?: LogPipes,
): Promise<CheckResult> {
  const { command, secretVariables, sandboxDir, keepsOutput } = probe;
  const environment = { ...context.plan?.env, ...probe.environment };
  if (!isRunnable(command)) return { kind: "failed", message: "a command check must specify a command" };
  const problem = unrunnable({ command, environment, secretVariables, user: context.user });
  if (problem) return { kind: "failed", message: problem };
  const files = { stdout: join(sandboxDir, "stdout"), stderr: join(sandboxDir, "stderr") };
  const logs = keepsOutput && (pipes ? { streams: { stdin: "/dev/null", ...pipes } } : files);
  const tool = { command, environment, secretVariables, cwd: sandboxDir, ...context, ...logs };
  const outcome = await within(timeoutMs, (signal) => runner.runTool(tool, signal));
  if (outcome.kind === "aborted") return commandTimedOut(timeoutMs);
  return commandResult(outcome.status, outcome.output);
}

export async function probeByNetwork(
  plan: ProcessPlan | undefined,
  probe: Exclude<CheckProbe, { kind: "command" }>,
  timeoutMs: number,
  sourceFor?: SourceFor,
): Promise<CheckResult> {
  const hasOwnNetwork = plan !== undefined && (plan.namespaces.network !== undefined || plan.addresses.length > 0);
  const host = hasOwnNetwork ? hostSeenFromOutside({ network: "own", addresses: plan.addresses }, probe.host) : probe.host;
  if (host === undefined)
    return { kind: "failed", message: "the container has its own network namespace, but no IP address to check" };
  // The daemon address passes isolation, so a check must not use it when it is redirected to another container.
  const ownSource: SourceFor = (target) => (plan?.joined && plan.addresses.includes(target) ? sourceFor?.(target) : undefined);
  if (probe.kind === "tcp") return probeTcp({ ...probe, host }, timeoutMs, undefined, ownSource(host));
  const resolve = (other: string): string | undefined =>
    hasOwnNetwork ? hostSeenFromOutside({ network: "own", addresses: plan.addresses }, other) : other;
  return probeHttp({ ...probe, host }, timeoutMs, resolve, ownSource);
}
