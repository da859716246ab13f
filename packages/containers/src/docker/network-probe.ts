/**
 * HTTP and TCP checks for a Docker container with its own network namespace. Mesos enters the namespace and connects to
 * 127.0.0.1, which costs one process per check. This code first connects to the container's address from outside. If that fails,
 * it enters the namespace, because the service may listen or respond only on loopback.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type CheckProbe, type CheckResult, isGoodResult, oneLine, programBeside } from "@mesolite/base";
import { fileURLToPath } from "node:url";
import { within } from "../deadline.ts";
import { probeHttp, probeTcp, probeText, type SourceFor } from "../probe/network-probes.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { systemProgram } from "../process/system-program.ts";
import { hostSeenFromOutside } from "../probe/probe-host.ts";
import type { DockerContainer } from "./docker-container.ts";

type NetworkProbe = Exclude<CheckProbe, { kind: "command" }>;

/**
 * The head start of the probe from outside the container. If that probe has not succeeded by then, a second probe starts inside
 * the container's network namespace.
 */
const headStartMs = 1_000;
/** After this many, the probe from outside is skipped. One is not enough, because a service may start between the two probes. */
const minInsideOnlyChecks = 2;
const program = fileURLToPath(programBeside(import.meta.url, "probe-program"));

export async function probeNetwork(
  container: DockerContainer,
  probe: NetworkProbe,
  timeoutMs: number,
  runner: ScriptRunner,
  sourceFor?: SourceFor,
): Promise<CheckResult> {
  if (probe.kind === "http" && probe.isExtra) return probeOutside(container, probe, timeoutMs, sourceFor);
  const canEnter = container.network === "own" && container.pid !== undefined && process.getuid?.() === 0;
  const { insideOnlyChecks = 0 } = container;
  const inside = (): Promise<CheckResult> => probeInside(container.pid ?? 0, probe, timeoutMs, runner);
  if (canEnter && insideOnlyChecks >= minInsideOnlyChecks) return inside();
  container.insideOnlyChecks = 0;
  const outside = probeOutside(container, probe, timeoutMs, sourceFor);
  if (!canEnter) return outside;
  const early = await Promise.race([outside, sleep(headStartMs, undefined, { ref: false })]);
  if (early && isGoodResult(early)) return early;
  const entered = inside();
  Promise.all([outside, entered]).then(
    ([seenOutside, seenInside]) => {
      if (isGoodResult(seenInside) && !isGoodResult(seenOutside)) container.insideOnlyChecks = insideOnlyChecks + 1;
    },
    () => undefined,
  );
  return firstGood(outside, entered);
}

/**
 * Returns the first successful result. If both probes fail, returns the result of `second`, the probe that ran inside the
 * container.
 */
function firstGood(first: Promise<CheckResult>, second: Promise<CheckResult>): Promise<CheckResult> {
  return new Promise((resolve, reject) => {
    for (const one of [first, second]) one.then((result) => isGoodResult(result) && resolve(result), reject);
    Promise.all([first, second]).then(([, result]) => resolve(result), reject);
  });
}

async function probeOutside(
  container: DockerContainer,
  probe: NetworkProbe,
  timeoutMs: number,
  sourceFor: SourceFor | undefined,
): Promise<CheckResult> {
  const host = hostSeenFromOutside(container, probe.host);
  if (host === undefined) return { kind: "failed", message: `cannot check ${probe.host}: the container has no IP address` };
  if (probe.kind === "tcp") return probeTcp({ ...probe, host }, timeoutMs, undefined, sourceFor?.(host));
  return probeHttp({ ...probe, host }, timeoutMs, (other) => hostSeenFromOutside(container, other), sourceFor);
}

async function probeInside(pid: number, probe: NetworkProbe, timeoutMs: number, runner: ScriptRunner): Promise<CheckResult> {
  const tool = {
    command: {
      kind: "exec",
      file: systemProgram("nsenter"),
      argv: ["nsenter", `--net=/proc/${pid}/ns/net`, "--", process.execPath, program],
    },
    // The probe is passed in an environment variable, because its URL path may contain a secret and any user can read process
    // arguments.
    environment: { MESOLITE_PROBE: JSON.stringify({ probe, timeoutMs }) },
    cwd: "/",
    wantsOutput: true,
  } as const;
  const outcome = await within(timeoutMs, (signal) => runner.runTool(tool, signal));
  if (outcome.kind === "aborted") return { kind: "failed", message: `${probeText(probe)}: no response within ${timeoutMs} ms` };
  const last = outcome.output.trim().split("\n").at(-1) ?? "";
  try {
    return JSON.parse(last) as CheckResult;
  } catch {
    return { kind: "failed", message: `cannot enter the container's network namespace: ${oneLine(last, 300)}` };
  }
}
