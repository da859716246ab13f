// The table of actions. Add a row for each new thing that a user can do to a project.
import { runArrayDuringFault } from "./batch.ts";
import { releaseBesideCarelessTeam } from "./careless-team.ts";
import { edits } from "./edits.ts";
import * as faults from "./faults.ts";
import * as operations from "./operations.ts";
import type { Random } from "./random.ts";
import * as releases from "./releases.ts";
import * as side from "./side-projects.ts";
import type { Trial } from "./trial.ts";
import * as values from "./values.ts";

/** Ends with `expectRunning` or `expectUnchanged`. If it does not apply to the project, it returns without running a command. */
export type Action = (trial: Trial, random: Random) => Promise<void>;

export const actions: Readonly<Record<string, Action>> = {
  ...Object.fromEntries(
    Object.entries(edits).map(([name, edit]): [string, Action] => [
      name,
      (trial, random) => releases.applyEdit(trial, random, edit),
    ]),
  ),
  "apply-twice": releases.applyTwice,
  plan: releases.preview,
  "rename-project": releases.renameProject,
  "move-tag": releases.moveTag,
  pull: releases.pull,
  "forget-env": releases.forgetEnvFile,
  "outdated-secret": releases.applyOutdatedSecret,
  "other-file": releases.applyOtherFile,
  "failing-migration": releases.failMigration,
  "crashing-release": releases.releaseCrashingService,
  "oversized-release": releases.releaseOversizedService,
  undo: releases.undoEdit,
  "rollback-to": releases.rollBackFurther,
  remove: releases.removeAndApply,
  "stop-start": releases.stopAndStart,
  "stored-variables": values.applyWithStoredVariables,
  "undo-variable": values.undoVariableChange,
  "undo-secret": values.undoSecretChange,
  "destroy-secret": values.destroySecret,
  "expire-by-mistake": releases.expireByMistake,
  "drop-service": releases.dropServiceAndReturn,
  "ctrl-c": releases.pressCtrlC,
  "fault-in-release": releases.releaseDuringFault,
  "careless-team": releaseBesideCarelessTeam,
  array: runArrayDuringFault,
  restart: operations.restart,
  scale: operations.scaleAndReturn,
  "set-secret": operations.setSecret,
  "put-labels": operations.putLabels,
  exec: operations.execByName,
  move: operations.moveVolumes,
  restore: operations.backUpAndRestore,
  "remove-app": side.removeAppAndReturn,
  "host-path-app": side.restartWithHostPath,
  "missing-disk": side.waitForMissingDisk,
  "outside-volumes": side.writeOutsideVolumes,
  "restore-staging": side.restoreStaging,
  "restore-stopped": side.restoreWhileStopped,
  crash: faults.crashAll,
  reboot: faults.reboot,
  "shut-down": faults.shutDown,
  "delete-rules": faults.deleteRules,
  fault: faults.disturbDaemon,
};
