/** The English text of advice, and of the warnings in a plan. */
import type { Advice, PlanWarning, TaskFailureKind, WithoutText } from "@mesolite/api";
import { spanText, unreachable } from "@mesolite/base";
import { labelIssueText } from "./traffic-messages.ts";
import { amountsText } from "./phrases.ts";
import { freeDiskText, lowerText } from "./fit-messages.ts";

const failureAdvice: Readonly<Record<TaskFailureKind, string>> = {
  diskFull: freeDiskText,
  machineOutOfMemory:
    "raise mem (mem_reservation in Compose) to what the tasks need, or look for a leak. A task above its reservation is killed first when its machine runs out of memory",
  memoryLimit: "raise mem: the tasks exceed their memory limit",
  diskLimit: "raise disk: the tasks exceed their disk limit",
  teamDiskLimit:
    'delete data or unused volumes of the team ("mesolite volumes" shows their sizes), or ask an administrator for a higher disk limit',
  volumeLimit: "enlarge the volume: its data exceeds its size",
  commandNotFound: "fix the command: the program was not found on the agent or in the image",
  commandNotExecutable: "fix the command: the program is not executable",
  fetchFailed: "check the URIs in fetch: a download failed",
  unknownUser: "set user to an account that exists on the agents",
  networkUnavailable: 'repair the cluster network on that machine: "mesolite cluster status" shows its state',
  networkRejected: 'correct "networks" or the Docker parameters, or run the app on agents that have the network',
  volumeUnusable: "check the volume's directory on the agent: mount its disk, or restore the directory from a backup",
  imageFailed:
    'check the image name. For a private registry, run "mesolite registry login HOST"; for an image on your computer, run "mesolite image push NAME" and apply again',
  healthCheckFailed: "fix the health check, or the problem that it detects",
  other: 'find out why the program exits: "mesolite logs APP --previous" prints its last output',
};

const delayEnds = {
  launchDelay: "the next launch is automatic",
  reviveInterval: "Marathon then requests offers again",
  declineFilter: "the declined resources are then offered again",
} as const;

/** @param subject what the advice is for. Changing a job does not affect its active runs, and a Compose service has its own keys. */
export function adviceText(advice: WithoutText<Advice>, subject: "the app" | "a new run" | "the service" = "the app"): string {
  switch (advice.code) {
    case "launchDelay":
    case "reviveInterval":
    case "declineFilter":
      return `wait ${spanText(advice.leftMs)}: ${delayEnds[advice.code]}`;
    case "nextOffer":
      return "wait for the next offer: nothing is blocking offers";
    case "awaitHold":
      return "wait: the master is already making room";
    case "fixTasks":
      return failureAdvice[advice.failure];
    case "changeApp": {
      const parts = advice.changes.map((change) =>
        change.kind === "scalar" ? lowerText(change, advice.patch, subject === "the service") : change.text,
      );
      return `${parts.join("; and ")}: ${subject} then fits on ${advice.host}`;
    }
    case "scaleDown":
      return `scale the app to ${advice.instances}: there is no capacity for more instances`;
    case "freeResources":
      return `free ${amountsText(advice.amounts)} on ${advice.host}`;
    case "changeAgent": {
      // If only fixed ports are missing, do not name an agent, because the operator can make these ports available on any agent.
      const isAnyAgent = advice.changes.every((change) => change.kind === "ports" && change.missing.length > 0);
      return `${advice.changes.map(({ text }) => text).join("; and ")}${isAnyAgent ? "" : ` (${advice.host})`}`;
    }
    case "raiseLimit":
      return `raise the quota limit of role ${advice.role} by ${amountsText(advice.amounts)}`;
    case "lowerGuarantees":
      return `lower the quota guarantees of other roles by ${amountsText(advice.amounts)}`;
    case "addAgent":
      return `add an agent with at least ${amountsText(advice.amounts)}`;
    default:
      return unreachable(advice);
  }
}

export function warningText(warning: WithoutText<PlanWarning>): string {
  switch (warning.code) {
    case "missingDependency":
      return `the dependency ${warning.dependency} does not exist and is ignored`;
    case "deadlineTooShort":
      return `the deadline of ${warning.deadlineSeconds} s is too short: a new instance must run for ${warning.minSeconds} s before the deployment can continue`;
    case "setuidWithheld":
      return `the policy disables sudo and other setuid programs. ${warning.grant ?? "They work in a container that has its own network, mounts only host paths that the policy lists exactly, and does not run as one of the policy's Unix users"}`;
    case "capabilitiesWithheld": {
      const names = warning.capabilities.map((name) => (name === "NET_RAW" ? "NET_RAW (ping)" : name)).join(", ");
      return `the policy removes Docker's capabilities ${names}${warning.grant ? `. If you need one, list it in cap_add. ${warning.grant}` : ""}`;
    }
    case "canariesCoverAll":
      return "all instances would be canaries, so the update runs without a pause";
    case "volumeKeepsSize":
      return `the volume "${warning.containerPath}" keeps its size of ${warning.sizeMiB} MiB, although the definition requests ${warning.requestedMiB} MiB`;
    case "dataLeftBehind":
      return `the new container starts without the data in ${warning.path}, which is not in a volume. The old copy stays for a week: a rollback returns to it, and "${warning.command}" downloads it`;
    case "retainedDataUnused":
      return `the new volume "${warning.containerPath}" starts empty, although a retained volume has that path. To use its data, run "${warning.command}" afterwards`;
    case "passwordWithoutHttps":
      return `browsers send the password of ${warning.claim} unencrypted. Add "tls", unless a load balancer in front provides HTTPS`;
    case "portBypassesRule":
      return `the port ${warning.claim} reaches the service without the access rule of its route. Remove it, or publish it on 127.0.0.1`;
    case "ignoredLabel":
      return labelIssueText(warning);
    default:
      return unreachable(warning);
  }
}
