import { unreachable } from "@mesolite/base";
import { JuteWriter } from "../jute/writer.ts";
import { writeAcl } from "./acl.ts";
import { createFlags, opCode, specialXid } from "./numbers.ts";
import type { Change, Operation } from "./operation.ts";

/** Encodes a complete frame, including its length. The xid is 0 until {@link stampXid} sets it when the request is sent. */
export function encodeRequest(operation: Operation): Buffer {
  return frame(0, opCode[operation.kind], sizeHint(operation), (writer) => writeBody(writer, operation));
}

export function stampXid(request: Buffer, xid: number): void {
  request.writeInt32BE(xid, 4);
}

/** Estimates the frame size for the initial buffer, with an allowance for everything other than the path and data. */
function sizeHint(operation: Operation): number {
  if (operation.kind === "create" || operation.kind === "setData") return 128 + operation.path.length + operation.data.length;
  if (operation.kind === "multiRead") return 128 * operation.paths.length + 64;
  return operation.kind === "multi" ? 128 * operation.changes.length + 64 : 64;
}

function writeBody(writer: JuteWriter, operation: Operation): void {
  switch (operation.kind) {
    case "create":
    case "delete":
    case "setData":
      return writeChange(writer, operation);
    case "exists":
    case "getData":
    case "getChildren":
    case "getChildren2":
      writer.text(operation.path);
      return writer.bool(operation.watch);
    case "getAcl":
    case "sync":
      return writer.text(operation.path);
    case "setAcl":
      writer.text(operation.path);
      writeAcl(writer, operation.acl);
      return writer.int(operation.version);
    case "multi":
      return writeMulti(writer, operation.changes);
    case "multiRead":
      for (const path of operation.paths) {
        writeMultiHeader(writer, opCode.getData, false);
        writeBody(writer, { kind: "getData", path, watch: false });
      }
      return writeMultiHeader(writer, -1, true);
    case "reconfig":
      writer.int(-1); // No joining servers.
      writer.int(-1); // No leaving servers.
      writer.text(operation.members);
      return writer.long(operation.version);
    case "closeSession":
      return;
    default:
      return unreachable(operation);
  }
}

function writeMulti(writer: JuteWriter, changes: readonly Change[]): void {
  for (const change of changes) {
    writeMultiHeader(writer, opCode[change.kind], false);
    writeChange(writer, change);
  }
  writeMultiHeader(writer, -1, true);
}

function writeMultiHeader(writer: JuteWriter, type: number, done: boolean): void {
  writer.int(type);
  writer.bool(done);
  writer.int(-1);
}

function writeChange(writer: JuteWriter, change: Change): void {
  writer.text(change.path);
  switch (change.kind) {
    case "create":
      writer.buffer(change.data);
      writeAcl(writer, change.acl);
      return writer.int(createFlags[change.mode]);
    case "setData":
      writer.buffer(change.data);
      return writer.int(change.version);
    case "delete":
    case "check":
      return writer.int(change.version);
    default:
      return unreachable(change);
  }
}

export function encodePing(): Buffer {
  return frame(specialXid.ping, opCode.ping, 16, () => {});
}

export function encodeAuth(scheme: string, auth: Uint8Array): Buffer {
  return frame(specialXid.auth, opCode.auth, 64 + auth.length, (writer) => {
    writer.int(0);
    writer.text(scheme);
    writer.buffer(auth);
  });
}

/**
 * Encodes one step of a SASL login, with xid 0. The login finishes before any request is sent, so this xid cannot collide with
 * the xid of a request.
 */
export function encodeSasl(token: Uint8Array): Buffer {
  return frame(0, opCode.sasl, 64 + token.length, (writer) => writer.buffer(token));
}

/** The watches to restore after a reconnect. The server immediately fires those whose nodes changed since `sinceZxid`. */
export interface WatchedPaths {
  readonly data: readonly string[];
  readonly exist: readonly string[];
  readonly child: readonly string[];
}

export function encodeSetWatches(sinceZxid: bigint, paths: WatchedPaths): Buffer {
  return frame(specialXid.setWatches, opCode.setWatches, 1024, (writer) => {
    writer.long(sinceZxid);
    for (const list of [paths.data, paths.exist, paths.child]) writer.list(list, (path) => writer.text(path));
  });
}

function frame(xid: number, type: number, capacityBytes: number, write: (writer: JuteWriter) => void): Buffer {
  const writer = new JuteWriter(capacityBytes);
  writer.int(0);
  writer.int(xid);
  writer.int(type);
  write(writer);
  return withLength(writer.finish());
}

/** Writes the length into the first four bytes, which are reserved for it. */
export function withLength(bytes: Buffer): Buffer {
  bytes.writeInt32BE(bytes.length - 4, 0);
  return bytes;
}
