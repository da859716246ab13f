import { readFileSync } from "node:fs";
import type { MachineReport } from "@mesolite/api";
import { protocolVersion } from "@mesolite/membership";
import { buildInfo, releasedFile } from "@mesolite/service";

export function releaseInfo(): Pick<MachineReport, "version" | "gitSha" | "protocol"> {
  const { version } = JSON.parse(readFileSync(releasedFile("../package.json"), "utf8")) as { readonly version: string };
  return { version, gitSha: buildInfo().gitSha, protocol: protocolVersion };
}
