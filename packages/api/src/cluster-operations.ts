/** The route table of the cluster API. The keys are the operation IDs of its OpenAPI document. */
import { adoptionOperations } from "./cluster-adoption.ts";
import { backupListSchema, backupRequestSchema, rebuildSchema, restoreReportSchema } from "./cluster-backup.ts";
import type { ClusterErrorCode } from "./cluster-errors.ts";
import * as protocol from "./cluster-protocol.ts";
import { settingListSchema, settingsChangeSchema, settingsRequestSchema } from "./cluster-settings.ts";
import * as cluster from "./cluster.ts";
import { frameworkOperations } from "./framework-config.ts";
import { loginOperations } from "./logins.ts";
import { notificationOperations } from "./notifications.ts";
import { type AnySchema, array, boolean, type Fields, integer, object, string, unknown } from "./schema.ts";
import { teamOperations } from "./teams.ts";

/** The clients that reach the handler of a route. The summary of a route names any further restriction. */
export const clusterAccess = { public: "Any client", principal: "Any principal", admin: "Administrators" } as const;

export interface ClusterOperation {
  readonly method: "GET" | "POST" | "DELETE";
  /** An OpenAPI path template below /v2/cluster. */
  readonly path: string;
  readonly access: keyof typeof clusterAccess;
  readonly summary: string;
  /** The descriptions of the path's parameters. */
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: Fields;
  /** A string schema stands for plain text or a file, and any other schema for JSON. */
  readonly body?: AnySchema;
  /** The body of a successful response. If it is absent, the status is 204. */
  readonly response?: AnySchema;
  /** The status of a successful response with a body. The default is 200. */
  readonly status?: 201;
  /** The errors of this route, in addition to the common ones that {@link clusterErrorsOf} adds. */
  readonly errors?: readonly ClusterErrorCode[];
}

const dryRun = boolean("Only reports what would happen.").default(false);
const machine = { name: "The name of the machine." };
const user = { name: "The user name." };
const archive = string("The backup file.", { format: "binary" });

export const clusterApiOperations = {
  getOpenApi: {
    method: "GET",
    path: "/openapi.json",
    access: "principal",
    summary: "Get the OpenAPI document of this API",
    response: unknown("An OpenAPI 3.1 document."),
  },
  getCa: {
    method: "GET",
    path: "/ca",
    access: "public",
    summary: "Get the CA certificate",
    query: { sha256: string("Returns the earlier CA with this hash instead, if the cluster has had it.").optional() },
    response: string("The certificate, in PEM format."),
  },
  getWhoami: {
    method: "GET",
    path: "/whoami",
    access: "principal",
    summary: "Get the caller's role",
    response: cluster.whoamiSchema,
  },
  getAddresses: {
    method: "GET",
    path: "/addresses",
    access: "principal",
    summary: "Get the addresses of the masters",
    query: { machines: boolean("Also lists the name and address of every machine.").default(false) },
    response: cluster.clusterAddressesSchema,
  },
  checkDaemonAddress: {
    method: "GET",
    path: "/daemons/{address}",
    access: "principal",
    summary: "Check that an address belongs to a daemon to which Marathon may open a tunnel",
    params: { address: "IP:PORT" },
    response: object({ machine: string("The name of the machine.") }, "The location of the daemon."),
    errors: ["machineNotFound"],
  },
  setPublicAddress: {
    method: "POST",
    path: "/machines/{name}/public-address",
    access: "principal",
    summary: "Set or remove a machine's public address; only for administrators and that agent machine",
    params: machine,
    body: cluster.publicAddressRequestSchema,
    errors: ["machineNotFound"],
  },
  getStatus: {
    method: "GET",
    path: "/status",
    access: "principal",
    summary: "Get the state of all machines, and the problems that need an operator; works without a quorum",
    response: cluster.clusterStatusSchema,
  },
  getMachineReport: {
    method: "GET",
    path: "/machine",
    access: "principal",
    summary: "Get the state of the machine that receives the request; an agent machine accepts only its own principal",
    response: cluster.machineReportSchema,
  },
  getAddressUsage: {
    method: "GET",
    path: "/machine/addresses",
    access: "principal",
    summary: "Get the address ranges in use on the machine that receives the request; only for administrators and that machine",
    response: cluster.addressUsageSchema,
  },
  checkOwnContainers: {
    method: "POST",
    path: "/machine/container-check",
    access: "principal",
    summary: "Test DNS and virtual IPs from a container on the machine that receives the request",
    response: cluster.containerCheckSchema,
  },
  checkContainers: {
    method: "POST",
    path: "/machines/{name}/container-check",
    access: "principal",
    summary: "Test DNS and virtual IPs from a container on a machine",
    params: machine,
    response: cluster.containerCheckSchema,
    errors: ["machineNotFound"],
  },

  listSettings: {
    method: "GET",
    path: "/settings",
    access: "admin",
    summary: "List the settings that have a value or an override",
    query: {
      all: boolean("Also lists the settings that have their default value.").default(false),
      key: string("Lists only this setting, even if it is not set.").optional(),
      machine: string("Lists only the settings and the overrides of this machine.").optional(),
    },
    response: settingListSchema,
    errors: ["settingNotFound", "invalidSetting", "machineNotFound"],
  },
  changeSettings: {
    method: "POST",
    path: "/settings/changes",
    access: "admin",
    summary: "Start a change of settings, which the machines apply one at a time",
    body: settingsRequestSchema,
    response: settingsChangeSchema,
    errors: ["settingNotFound", "invalidSetting", "machineNotFound", "conflict"],
  },
  listSettingsChanges: {
    method: "GET",
    path: "/settings/changes",
    access: "admin",
    summary: "List the change of settings that is in progress, and the last 20 finished ones",
    response: object({ changes: array(settingsChangeSchema, "The changes, newest first.") }, "The recent changes."),
  },
  getSettingsReport: {
    method: "GET",
    path: "/machine/settings",
    access: "principal",
    summary: "Get the stored flags of the machine that receives the request; only for administrators and that machine",
    response: protocol.settingsReportSchema,
  },

  listJoinTokens: {
    method: "GET",
    path: "/join-tokens",
    access: "admin",
    summary: "List the join tokens that have neither expired nor been revoked",
    response: object({ joinTokens: array(cluster.joinTokenSchema, "The tokens.") }, "The valid join tokens."),
  },
  createJoinToken: {
    method: "POST",
    path: "/join-tokens",
    access: "admin",
    summary: "Create a join token",
    body: cluster.joinTokenRequestSchema,
    response: cluster.newJoinTokenSchema,
    status: 201,
    errors: ["alreadyExists"],
  },
  revokeJoinToken: {
    method: "DELETE",
    path: "/join-tokens/{id}",
    access: "admin",
    summary: "Revoke a join token",
    params: { id: "The ID of the token." },
    errors: ["joinTokenNotFound"],
  },

  joinMachine: {
    method: "POST",
    path: "/machines",
    access: "public",
    summary: "Join the cluster with a join token",
    body: protocol.joinRequestSchema,
    response: protocol.joinResponseSchema,
    errors: [
      "invalidJoinToken",
      "joinTokenExpired",
      "joinTokenRevoked",
      "joinTokenRole",
      "invalidKey",
      "clockSkew",
      "versionTooOld",
      "nameInUse",
      "ipInUse",
      "conflict",
    ],
  },
  ...adoptionOperations,
  rejoinMachine: {
    method: "POST",
    path: "/rejoin",
    access: "public",
    summary: "Change the address of a machine, or return a master that a recovery has dropped; signed with that machine's key",
    body: protocol.rejoinRequestSchema,
    response: protocol.rejoinResponseSchema,
    errors: [
      "invalidKey",
      "clockSkew",
      "machineNotFound",
      "machineRemoved",
      "machineResponds",
      "nameInUse",
      "ipInUse",
      "conflict",
    ],
  },
  reportReady: {
    method: "POST",
    path: "/machines/{name}/ready",
    access: "principal",
    summary: "Finish the join of an agent machine; only for that machine",
    params: machine,
    errors: ["machineNotFound"],
  },
  registerLink: {
    method: "POST",
    path: "/machines/{name}/link",
    access: "principal",
    summary: "Set a machine's key and MTU on the cluster network; only for that machine",
    params: machine,
    body: cluster.linkRequestSchema,
    errors: ["machineNotFound", "invalidKey"],
  },
  getView: {
    method: "GET",
    path: "/view",
    access: "public",
    summary:
      "Follow the changes of the cluster; only for that machine, but a removed machine learns of its removal without credentials",
    query: {
      peers: string("The digest of the peers of the cluster network that the machine has.").optional(),
      id: string("The ID of the machine."),
      ip: string("The address that the machine uses.").optional(),
      zookeeperId: integer("The server ID that the machine uses.").optional(),
      after: integer("The revision that the machine has.").optional(),
      wait: boolean("Waits up to 10 seconds for a newer revision.").default(false),
    },
    response: protocol.viewResponseSchema,
    errors: ["unauthenticated", "machineNotFound", "machineRemoved", "machineDropped", "machineMoved"],
  },
  renewCertificate: {
    method: "POST",
    path: "/certificate",
    access: "principal",
    summary: "Renew the certificate of a machine; only for that machine",
    body: protocol.renewalRequestSchema,
    response: protocol.renewalResponseSchema,
    errors: ["invalidKey"],
  },
  sendHint: {
    method: "POST",
    path: "/hint",
    access: "public",
    summary:
      "Announce the address of a master; the receiver verifies the certificate there, and an agent machine rejects it while its masters have a quorum",
    body: protocol.hintSchema,
    errors: ["conflict"],
  },

  startEvacuation: {
    method: "POST",
    path: "/machines/{name}/evacuation",
    access: "principal",
    summary: "Move Marathon's instances off a machine; only for administrators and that machine",
    params: machine,
    query: {
      dryRun,
      moveVolumes: boolean("Also moves the persistent volumes.").default(false),
      leaveData: boolean("Lets instances with a writable host path start elsewhere, without their data.").default(false),
    },
    response: cluster.machineEvacuationSchema,
    errors: ["machineNotFound", "conflict"],
  },
  getEvacuation: {
    method: "GET",
    path: "/machines/{name}/evacuation",
    access: "principal",
    summary: "Get the progress of an evacuation; only for administrators and that machine",
    params: machine,
    response: cluster.machineEvacuationSchema,
    errors: ["machineNotFound", "notFound", "conflict"],
  },
  removeMachine: {
    method: "DELETE",
    path: "/machines/{name}",
    access: "principal",
    summary: "Remove a machine and revoke its identity; only for administrators and that machine",
    params: machine,
    query: { force: boolean("Also removes a machine that still responds.").default(false), dryRun },
    response: cluster.removalSchema,
    errors: ["machineNotFound", "machineResponds", "lastMaster", "quorumAtRisk", "conflict"],
  },
  recoverQuorum: {
    method: "POST",
    path: "/recover",
    access: "admin",
    summary: "Make the master that receives the request the only master; only for root on that machine",
    query: { dryRun },
    response: cluster.removalSchema,
    errors: ["hasQuorum", "conflict"],
  },

  listUsers: {
    method: "GET",
    path: "/users",
    access: "admin",
    summary: "List users",
    response: object({ users: array(cluster.userSchema, "The users.") }, "All user accounts."),
  },
  addUser: {
    method: "POST",
    path: "/users",
    access: "admin",
    summary: "Add a user with a generated password",
    body: cluster.userRequestSchema,
    response: cluster.newUserSchema,
    status: 201,
    errors: ["alreadyExists", "conflict"],
  },
  removeUser: {
    method: "DELETE",
    path: "/users/{name}",
    access: "admin",
    summary: "Remove a user, and revoke its sessions, tokens and join tokens",
    params: user,
    errors: ["notFound", "conflict"],
  },
  resetPassword: {
    method: "POST",
    path: "/users/{name}/password",
    access: "principal",
    summary: "Replace a password with a generated one, and suspend the user's tokens; only for administrators and that user",
    params: user,
    response: cluster.resetUserSchema,
    errors: ["notFound"],
  },

  ...cluster.upgradeOperations,
  ...cluster.keyOperations,

  ...teamOperations,

  ...frameworkOperations,

  ...notificationOperations,

  ...loginOperations,

  createBackup: {
    method: "POST",
    path: "/backup",
    access: "admin",
    summary: "Download a backup with the cluster's keys, which are encrypted under a passphrase",
    query: { encrypt: boolean("Also encrypt the rest of the file.").default(false) },
    body: backupRequestSchema,
    response: archive,
    errors: ["notFound", "invalidBackup", "conflict"],
  },
  listBackups: {
    method: "GET",
    path: "/backups",
    access: "admin",
    summary: "List the saved backups of the master that receives the request",
    response: backupListSchema,
  },
  getBackup: {
    method: "GET",
    path: "/backups/{name}",
    access: "admin",
    summary: "Download a saved backup",
    params: { name: "The file name." },
    response: archive,
    errors: ["notFound"],
  },
  getBackupPassphrase: {
    method: "GET",
    path: "/backup-passphrase",
    access: "admin",
    summary: "Get the passphrase of the saved backups",
    response: object({ passphrase: string("The passphrase.") }, "The recovery passphrase."),
  },
  restoreBackup: {
    method: "POST",
    path: "/restore",
    access: "admin",
    summary: "Restore a backup",
    query: { dryRun, planId: string("The `planId` of a dry run. The restore is rejected if its changes differ.").optional() },
    body: archive.describe("The backup file, as it is or in Base64 without line breaks."),
    response: restoreReportSchema,
    errors: ["invalidBackup", "wrongCluster", "conflict", "restoreFailed"],
  },
  confirmRebuild: {
    method: "POST",
    path: "/confirm-rebuild",
    access: "admin",
    summary: "Confirm that this rebuilt cluster replaces the old one, so that it may delete expired backups",
    response: rebuildSchema,
    errors: ["conflict"],
  },
} as const satisfies Record<string, ClusterOperation>;

export type ClusterOperationId = keyof typeof clusterApiOperations;

/** Returns every error code that an operation can respond with. */
export function clusterErrorsOf({ method, access, query, body, errors = [] }: ClusterOperation): readonly ClusterErrorCode[] {
  const codes: ClusterErrorCode[] = [...errors, "badRequest", "forbidden", "notMaster", "tooManyRequests"];
  if (access !== "public") codes.push("unauthenticated", "suspended");
  if (query) codes.push("invalidParameter");
  if (body) codes.push("invalidJson", "invalidField", "payloadTooLarge");
  if (method !== "GET") codes.push("limitReached");
  return [...codes, "internalError", "unavailable", "noQuorum"];
}
