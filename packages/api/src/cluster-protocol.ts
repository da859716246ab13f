/** The messages between member daemons, and between `mesolite join` and a master. */
import { machineSchema, usedRangesSchema } from "./cluster.ts";
import { array, boolean, type Infer, integer, object, record, string, unknown } from "./schema.ts";

const { id, name, role, ip, ports } = machineSchema.fields;
const publicKey = string("The machine's public key, in PEM format.").max(2_000);
const certificate = string("The machine's certificate, in PEM format.");
const view = unknown("The masters and users of the cluster. The format is internal.");
const state = unknown("The whole cluster state, only for masters. The format is internal.");

const keyPairSchema = object({
  certificate: string("The certificate, in PEM format."),
  key: string("The private key, in PEM format."),
  links: array(string(), "The certificates that link this CA to its predecessors, newest first.").optional(),
});

const rootKeysSchema = object({
  rootKey: string("The key from which passwords are derived, in Base64.").min(44),
  secretKey: string("The key of an adopted Marathon's secrets, in Base64.").optional(),
});

const generationSchema = rootKeysSchema.extend({
  ca: keyPairSchema.describe("The cluster's CA."),
  quorumCa: keyPairSchema.describe("The CA of the connections between ZooKeeper servers."),
});

export const clusterKeysSchema = generationSchema.extend(
  {
    externalZooKeeperLogin: string("`USER:PASSWORD` for an existing ZooKeeper ensemble.").optional(),
    next: generationSchema.describe("The keys that a rotation is distributing.").optional(),
    previous: generationSchema.describe("The keys that a rotation has yet to retire.").optional(),
    retired: array(
      rootKeysSchema.extend({ caCertificate: string("The CA certificate, in PEM format.").optional() }),
      "The keys of old backups, oldest first.",
    ).optional(),
  },
  "The keys that only master machines have.",
);

/** Every version of the join request has these fields. */
export const protocolVersionsSchema = object({
  protocol: integer("The sender's version of the protocol between member daemons."),
  minProtocol: integer("The oldest version that the sender works with."),
});

export const joinRequestSchema = protocolVersionsSchema.extend(
  {
    tokenId: string("The ID of the join token.").max(100),
    tokenSecret: string("The secret of the join token.").max(200),
    name,
    role,
    ip,
    ports,
    publicKey,
    nowMs: integer("The time on the machine's clock, in milliseconds since the epoch."),
    usedRanges: usedRangesSchema.optional(),
    publicAddress: machineSchema.fields.publicAddress,
    callback: object(
      { ports: array(integer(), "Some of the machine's ports.").max(7), greeting: string("The text that they send.").max(100) },
      "The master must be able to connect to these ports.",
    ).optional(),
    // Without the signature, any holder of a token could obtain another machine's password.
    signature: string("Proves that the sender has the private key.").max(1_000),
  },
  "A machine's request to join.",
);
export type JoinRequest = Infer<typeof joinRequestSchema>;

export const joinResponseSchema = object(
  {
    machine: machineSchema,
    secret: string("The password of the machine's principal."),
    certificate,
    view,
    state: state.optional(),
    keys: clusterKeysSchema.optional(),
  },
  "The identity of the admitted machine.",
);

const { nowMs, signature } = joinRequestSchema.fields;

export const rejoinRequestSchema = object(
  { id, name, role, ip, publicKey, nowMs, signature },
  "A machine's request to continue under its identity.",
);
export type RejoinRequest = Infer<typeof rejoinRequestSchema>;

export const rejoinResponseSchema = object(
  { machine: machineSchema, certificate, view, state: state.optional() },
  "The machine as the cluster now lists it.",
);

export const viewResponseSchema = object(
  {
    isMember: boolean("Whether the machine has finished joining."),
    hasQuorum: boolean("Whether the responding master has a quorum."),
    hasSamePeers: boolean("Whether the view omits the peers of the cluster network, because the machine has them.").optional(),
    view: view.optional(),
    state: state.optional(),
  },
  "The view, and for masters the state, are absent unless they are newer than the revision in the request.",
);
export type ViewResponse = Infer<typeof viewResponseSchema>;

export const renewalRequestSchema = object({ publicKey }, "The key with which the machine has joined.");
export const renewalResponseSchema = object({ certificate }, "The new certificate.");

export const hintSchema = object(
  { ip: string("The address of the sender.").max(50), port: integer("The port of its cluster API.").min(1).max(65_535) },
  "The address of a master.",
);

export const settingsReportSchema = object(
  {
    stored: object(
      {
        values: record(string(), "The values by key. Secrets are encrypted or omitted."),
        revision: integer("The revision of the cluster state when the flags were given."),
      },
      "The flags that the machine got from `init` or `join`.",
    ),
    finishedTurn: object(
      { revision: integer("The revision at which the turn began."), error: string("The failure of a daemon.").optional() },
      "The result of the machine's turn in a change of settings.",
    ).optional(),
  },
  "The state of a machine's settings.",
);
export type SettingsReport = Infer<typeof settingsReportSchema>;
