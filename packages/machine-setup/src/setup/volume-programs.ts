/** The programs that move and back up volumes. A machine works without them, so their absence is only a warning. */
import { canInstallPackages, hasProgram, installPackages, missingVolumePrograms } from "@mesolite/member-server/parts";
import type { SetupRequest } from "./setup-request.ts";

export async function installVolumePrograms({ mayInstall, report }: Pick<SetupRequest, "mayInstall" | "report">): Promise<void> {
  const needs = (names: readonly string[]): string => `Backups and moves of volumes need ${names.join(" and ")}`;
  const missing = missingVolumePrograms();
  if (missing.length === 0) return;
  const canInstall = canInstallPackages();
  const isDeclined = canInstall && !(await mayInstall(needs(missing)));
  // restic runs ssh for an SFTP repository.
  const ssh = hasProgram("apt-get") && !hasProgram("ssh") ? ["openssh-client"] : [];
  if (canInstall && !isDeclined)
    await installPackages([...missing, ...ssh], report).catch((error: Error) => report(error.message));
  const left = missingVolumePrograms();
  if (left.length > 0)
    report(`Warning: ${needs(left)}. ${advice(left.join(" "))}${isDeclined ? ", or add --install-packages" : ""}`);
}

function advice(names: string): string {
  if (hasProgram("apt-get")) return `Run sudo apt install ${names}`;
  return hasProgram("dnf") ? `Run sudo dnf install ${names} (on RHEL, restic needs EPEL)` : "Use this system's package manager";
}
