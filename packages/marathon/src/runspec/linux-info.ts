import type { LinuxInfo } from "@mesolite/api";
import type { LinuxInfo as WireLinuxInfo } from "@mesolite/wire";
import { violation, type Violation } from "./failure.ts";

export function validateLinuxInfo({ seccomp, ipcInfo }: LinuxInfo, path: string): Violation[] {
  const found: Violation[] = [];
  if (seccomp && seccomp.unconfined === (seccomp.profileName !== undefined))
    found.push(violation(`${path}/seccomp`, "must either have a profileName or set unconfined to true"));
  if (ipcInfo?.mode === "SHARE_PARENT" && ipcInfo.shmSize !== undefined)
    found.push(
      violation(`${path}/ipcInfo`, "must not have a shmSize with the mode SHARE_PARENT, which uses the parent's shared memory"),
    );
  return found;
}

export function wireLinuxInfo({ seccomp, ipcInfo }: LinuxInfo): WireLinuxInfo {
  return {
    seccomp: seccomp && (seccomp.unconfined ? { unconfined: true } : { profile_name: seccomp.profileName }),
    ipc_mode: ipcInfo?.mode,
    shm_size: ipcInfo?.shmSize,
  };
}
