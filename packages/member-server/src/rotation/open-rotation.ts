import { isRotating } from "@mesolite/membership";
import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { KeyFollower, type KeyFollowerParts } from "./key-follower.ts";
import { convertState, RotationDriver } from "./rotation-driver.ts";
import { rotationRoutes } from "./rotation-routes.ts";
import type { MasterContext } from "../masters/open-master.ts";

const busyIntervalMs = 500;
/** While a rotation waits for the operator, each step surveys all machines in vain. */
const blockedIntervalMs = 5_000;
/** Events wake the loops. */
const idleIntervalMs = 3_600_000;

/** Starts the loop that changes this machine's keys, and on a master the one that advances a rotation. */
export function openRotation(
  parts: FeatureParts & KeyFollowerParts,
): Feature<keyof typeof rotationRoutes> & { readonly follower: KeyFollower } {
  const { replica, master, loops } = parts;
  const follower = new KeyFollower(parts);
  const followIntervalMs = (): number => (follower.isBusy ? busyIntervalMs : idleIntervalMs);
  const follow = loops.start("change this machine's keys", followIntervalMs, (signal) => follower.step(signal));
  replica.onChange(follow);
  replica.onOutdatedKeys = (rotation) => {
    follower.suspectOutdatedKeys(rotation);
    follow();
  };
  if (master) driveRotations(parts, master, follower);
  return { follower, routes: (context) => bindRoutes(rotationRoutes, context) };
}

function driveRotations({ replica, loops }: FeatureParts, master: MasterContext, follower: KeyFollower): void {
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
}
