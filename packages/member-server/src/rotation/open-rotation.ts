import { isRotating } from "@mesolite/membership";
import { Loops } from "../loops.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { KeyFollower, type KeyFollowerParts } from "./key-follower.ts";
import { convertState, RotationDriver } from "./rotation-driver.ts";

const busyIntervalMs = 500;
/** While a rotation waits for the operator, each step surveys all machines in vain. */
const blockedIntervalMs = 5_000;
/** Events wake the loops. */
const idleIntervalMs = 3_600_000;

/** Starts the loop that changes this machine's keys, and on a master the one that advances a rotation. The caller stops them. */
export function openRotation(
  parts: KeyFollowerParts,
  master: MasterContext | undefined,
): { follower: KeyFollower; loops: Loops } {
  const { replica, log } = parts;
  const [follower, loops] = [new KeyFollower(parts), new Loops(log)];
  const followIntervalMs = (): number => (follower.isBusy ? busyIntervalMs : idleIntervalMs);
  const follow = loops.start("change this machine's keys", followIntervalMs, (signal) => follower.step(signal));
  replica.onChange(follow);
  replica.onOutdatedKeys = (rotation) => {
    follower.suspectOutdatedKeys(rotation);
    follow();
  };
  if (!master) return { follower, loops };
  const driver = new RotationDriver(master, follower);
  // `init --restore` can combine an old state with newer keys.
  let isConverted = master.keys.retired === undefined;
  const driveIntervalMs = (): number => {
    const { rotation } = replica.view;
    if (isRotating(rotation)) return rotation.waitsFor === undefined ? busyIntervalMs : blockedIntervalMs;
    return isConverted ? idleIntervalMs : blockedIntervalMs;
  };
  replica.onChange(
    loops.start("advance the key rotation", driveIntervalMs, async (signal) => {
      await driver.step(signal);
      if (isConverted || !master.store.hasQuorum) return;
      await convertState(master);
      isConverted = true;
    }),
  );
  return { follower, loops };
}
