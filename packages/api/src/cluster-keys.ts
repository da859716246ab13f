/** The rotation of a cluster's keys. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

export const rotationSteps = ["create", "distribute", "switch", "restart", "convert", "retire", "finished"] as const;

export const keyRotationSchema = object(
  {
    generation: integer("The number of rotations, including this one.").min(1),
    by: string("The user who started it."),
    atMs: integer("Its start, in milliseconds since the epoch."),
    finishedAtMs: integer("Its end, in milliseconds since the epoch.").optional(),
    step: enumOf(rotationSteps, "The current step."),
    caSha256: string("The SHA-256 hash of the new CA certificate.").optional(),
    skipped: array(string(), "The machines that were switched off. They get the new keys when they return."),
    waitsFor: string("The reason why the step has not finished yet.").optional(),
    frameworks: array(string(), "The frameworks for which the rotation is paused, because they may use the old keys.").optional(),
  },
  "The last rotation of the cluster's keys.",
);
export type KeyRotation = Infer<typeof keyRotationSchema>;

const rotation = keyRotationSchema.optional();

export const keyOperations = {
  rotateKeys: {
    method: "POST",
    path: "/key-rotation",
    access: "admin",
    summary: "Start replacing the CA, the secrets key and the internal passwords, unless a rotation is in progress",
    query: {
      dryRun: boolean("Only returns the notes.").default(false),
      ignoreFrameworks: boolean("Does not pause for frameworks other than Marathon, or ends that pause.").default(false),
    },
    response: object(
      {
        notes: array(string(), "The consequences of a new rotation."),
        rotation: rotation.describe("Absent in a dry run, unless a rotation is in progress."),
      },
      "The plan of a rotation.",
    ),
    errors: ["versionTooOld", "conflict"],
  },
  getKeyRotation: {
    method: "GET",
    path: "/key-rotation",
    access: "admin",
    summary: "Get the progress or the result of the last rotation",
    response: object({ rotation }, "The last rotation, if there has been one."),
  },
  getMachineKeys: {
    method: "POST",
    path: "/machine-keys",
    access: "public",
    summary: "Get a machine's current passwords and keys, encrypted for the key with which it has joined",
    body: object({ publicKey: string("The machine's public key, in PEM format.").max(2_000) }, "The machine."),
    response: object(
      { key: string("An AES key, encrypted with RSA-OAEP, in Base64."), data: string("The encrypted keys, in Base64.") },
      "The keys. The format is internal.",
    ),
    errors: ["invalidKey", "machineNotFound"],
  },
} as const;
