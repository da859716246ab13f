// The interface for the commands `init`, `join` and `leave`.
export { adoptMachine, undoAdoption } from "./adopt/adopt-machine.ts";
export { journalPath, requireNoPendingAdoption } from "./adopt/journal.ts";
export { observeBeforeLeaving } from "./enrollment/situation.ts";
export { localAgent } from "./setup/local-agent.ts";
export { otherMachines, volumeDirs } from "./setup/local-data.ts";
export { startMemberUnit } from "./setup/member-unit.ts";
export { readWelcome, setUpMachine, withSetupLock } from "./setup/set-up-machine.ts";
export type { BackupFile, SetupRequest } from "./setup/setup-request.ts";
export { tearDown } from "./setup/tear-down.ts";
export { waitUntilServing } from "./setup/wait-until-serving.ts";
export type { SettingFiles } from "./adopt/machine/index.ts";
