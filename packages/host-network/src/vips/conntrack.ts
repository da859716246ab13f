/** Reads and deletes entries of the kernel's connection tracking table. */
import { spawn } from "node:child_process";
import { createReadStream, existsSync } from "node:fs";
import type { Readable } from "node:stream";
import { err, errorMessage, ok, type Result } from "@mesolite/base";
import { readLines } from "@mesolite/runtime/read-lines";
import { runTool, toolEnv } from "../run-tool.ts";
import type { Protocol } from "./virtual-ips.ts";

export interface Flow {
  readonly protocol: Protocol;
  /** The address and port that the client connected to. */
  readonly address: string;
  readonly port: number;
  /** The `ADDRESS:PORT` that receives the packets. */
  readonly target: string;
}

const flowPattern =
  /\b(tcp|udp) +\d+ (?:\d+ )?(?:([A-Z_\d]+) )?src=\S+ dst=([\d.]+) sport=\d+ dport=(\d+) .*?src=([\d.]+) dst=\S+ sport=(\d+) /;
const openStates = new Set(["SYN_SENT", "SYN_RECV", "ESTABLISHED"]);

/** Parses a line of /proc/net/nf_conntrack or of `conntrack -L`. Returns undefined for closed connections and other protocols. */
export function parseFlow(line: string): Flow | undefined {
  const [, protocol, state, address = "", port, targetAddress, targetPort] = flowPattern.exec(line) ?? [];
  if (protocol === undefined || (state !== undefined && !openStates.has(state))) return undefined;
  return { protocol: protocol as Protocol, address, port: Number(port), target: `${targetAddress}:${targetPort}` };
}

const procFile = "/proc/net/nf_conntrack";

/** Streams the table, which can have hundreds of thousands of entries. Not every kernel has the file in /proc. */
export async function scanFlows(onFlow: (flow: Flow) => void): Promise<Result<void>> {
  const read = async (input: Readable): Promise<void> => {
    for await (const line of readLines(input)) {
      const flow = parseFlow(line);
      if (flow) onFlow(flow);
    }
  };
  try {
    if (existsSync(procFile)) return ok(await read(createReadStream(procFile)));
    const child = spawn("conntrack", ["-L", "-f", "ipv4"], {
      env: toolEnv,
      stdio: ["ignore", "pipe", "ignore"],
      timeout: 60_000,
    });
    const status = new Promise<number | null>((resolve) => child.on("error", () => resolve(null)).on("close", resolve));
    await Promise.race([read(child.stdout), status]);
    return (await status) === 0 ? ok(undefined) : err("conntrack -L failed: install conntrack");
  } catch (error) {
    return err(errorMessage(error));
  }
}

export function deleteFlows({ protocol, address, port, target }: Flow): Promise<Result<void>> {
  const [targetAddress = "", targetPort = ""] = target.split(":");
  const original = ["--orig-dst", address, "--orig-port-dst", `${port}`];
  const reply = ["--reply-src", targetAddress, "--reply-port-src", targetPort];
  return deleteMatching(["-p", protocol, ...original, ...reply]);
}

/** Deletes the flows that an address has opened or received. */
export async function deleteFlowsOf(address: string): Promise<Result<void>> {
  const opened = await deleteMatching(["--orig-src", address]);
  return opened.ok ? deleteMatching(["--reply-src", address]) : opened;
}

/** conntrack aborts if an entry disappears while it runs, so that failure is retried. */
export async function deleteMatching(filter: readonly string[], retries = 5): Promise<Result<void>> {
  const deleted = await runTool("conntrack", ["-D", ...filter]);
  if (!deleted.ok && deleted.error.includes("doesn't exist") && retries > 0) return deleteMatching(filter, retries - 1);
  return deleted.ok || deleted.error.includes(" 0 flow entries") ? ok(undefined) : deleted;
}
