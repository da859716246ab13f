// The interface for the commands `init`, `join`, `leave` and `member`.
export { adoptMachine, undoAdoption } from "../adopt/adopt-machine.ts";
export { journalPath, requireNoPendingAdoption } from "../adopt/journal.ts";
export { componentSpecs } from "../components/component-specs.ts";
export { claimPidFile, runningPid } from "../components/pid-file.ts";
export { Systemd } from "../components/systemd.ts";
export { observeBeforeLeaving } from "../enrollment/situation.ts";
export { certificateSha256 } from "../machine/certificates.ts";
export { DiskReserve } from "../machine/disk-reserve.ts";
export { repairFromSpareCopies } from "../machine/spare-copies.ts";
export { type LocalClients, localClients } from "../machine/local-clients.ts";
export { localAgent } from "./local-agent.ts";
export { otherMachines, volumeDirs } from "./local-data.ts";
export { startMemberUnit } from "./member-unit.ts";
export { readWelcome, setUpMachine, withSetupLock } from "./set-up-machine.ts";
export type { BackupFile, SetupRequest } from "./setup-request.ts";
export { tearDown } from "./tear-down.ts";
export { waitUntilServing } from "./wait-until-serving.ts";
