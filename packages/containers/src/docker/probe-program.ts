// Runs one HTTP or TCP check and prints the result as a line of JSON. It is a separate program because entering a container's
// network namespace requires a separate process.
//
// Usage: MESOLITE_PROBE=JSON node probe-program.js
import type { CheckProbe } from "@mesolite/base";
import { probeHttp, probeTcp } from "../probe/network-probes.ts";

interface ProbeRequest {
  readonly probe: Exclude<CheckProbe, { kind: "command" }>;
  readonly timeoutMs: number;
}

const { probe, timeoutMs } = JSON.parse(process.env["MESOLITE_PROBE"] ?? "") as ProbeRequest;
const result = probe.kind === "http" ? await probeHttp(probe, timeoutMs) : await probeTcp(probe, timeoutMs);
process.stdout.write(`${JSON.stringify(result)}\n`);
