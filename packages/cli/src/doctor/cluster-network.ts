import type { ClusterStatus } from "@mesolite/api";
import { networkText } from "../membership/status-text.ts";
import { cleanText } from "../terminal/print.ts";
import type { ContainerFindings } from "./container-network.ts";

const isolationAdvice =
  "network isolation is off, so every task can reach the containers of all groups. Run: mesolite config set network.isolation true";

/** A broken link is a failure only once the network is ready, because nothing depends on it before. */
export function clusterNetworkFindings({ network, warnings }: Pick<ClusterStatus, "network" | "warnings">): ContainerFindings {
  if (!network) return { text: "", hasFailures: false };
  const own = warnings.filter(({ code }) => code.startsWith("network"));
  const texts = [...own.map(({ text }) => `${text}.`), ...(network.isolation ? [] : [isolationAdvice])];
  const lines = [`Cluster network: ${networkText(network)}.`, ...texts.map((text) => `Warning: ${text}`)];
  return {
    text: lines.map((line) => `${cleanText(line)}\n`).join(""),
    hasFailures: network.isReady && own.some(({ code }) => code === "networkUnreachable" || code === "networkFailing"),
  };
}
