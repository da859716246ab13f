import { join } from "node:path";
import type { ClusterWarning, ComponentStatus } from "@mesolite/api";
import { oneLine, spanText, unreachable } from "@mesolite/base";
import { runningPid } from "../components/pid-file.ts";
import { unitOf } from "../components/systemd.ts";
import type { Identity } from "../machine/identity.ts";
import type { Verdict } from "./daemon-history.ts";

/** Describes the cause of a daemon's problem, and a repair that keeps the data. @param port the port that was probed */
export function daemonProblem(
  { layout, config }: Pick<Identity, "layout" | "config">,
  { name, isRunning, restarts, lastError }: ComponentStatus,
  verdict: Verdict,
  port: number | undefined,
): ClusterWarning | undefined {
  const hasSystemd = config.supervisor === "systemd";
  const log = hasSystemd ? `\`journalctl -u ${unitOf(name)}\`` : join(layout.logs, `${name}.log`);
  const restart = (): string => {
    const command = hasSystemd ? `systemctl restart ${unitOf(name)}` : `kill -KILL ${runningPid(layout.pidFile(name)) ?? "PID"}`;
    return `restart it with \`sudo ${command}\` on ${config.name}, which keeps tasks and data`;
  };
  const problem = (code: string, text: string): ClusterWarning => ({ code, part: name, text: `${name} ${text}` });
  const cause = lastError === undefined ? "" : `: ${lastError.replace(/\.$/, "")}`;
  const fix = `Fix the cause, and it starts again automatically. See ${log}`;
  if (!isRunning && verdict.kind !== "crashing")
    return problem(
      "daemonFailing",
      `is not running on ${config.name}${cause}. ${hasSystemd ? `If it stays down, ${restart()}` : fix}`,
    );
  switch (verdict.kind) {
    case "working":
    case "starting":
      return undefined;
    case "crashing":
      return problem("daemonFailing", `keeps failing on ${config.name} (${restarts} restarts)${cause}. ${fix}`);
    case "disconnected":
      return problem(
        "daemonDisconnected",
        `on ${config.name} has had no connection to ${verdict.from} for ${spanText(verdict.forMs)}, so it misses changes. Check the firewall between ${config.name} and the masters, and ${log}`,
      );
    case "unresponsive": {
      const { failure, forMs } = verdict;
      const reason =
        failure.kind === "failed"
          ? `requests to port ${port} fail (${oneLine(failure.message, 200)}). Check ${log}`
          : {
              hung: `it hangs, or the machine is overloaded. Check ${log}`,
              blocked: `connections to port ${port} time out. Check the machine's firewall`,
              closed: `port ${port} refuses connections. Check the machine's firewall and ${log}`,
            }[failure.kind];
      return problem(
        "daemonUnresponsive",
        `on ${config.name} has not responded for ${spanText(forMs)}: ${reason}. If necessary, ${restart()}`,
      );
    }
    default:
      return unreachable(verdict);
  }
}
