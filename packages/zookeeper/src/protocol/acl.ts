import { createHash } from "node:crypto";
import type { JuteReader } from "../jute/reader.ts";
import type { JuteWriter } from "../jute/writer.ts";
import { permission } from "./numbers.ts";

/** One entry in a node's ACL. Children do not inherit ACLs. */
export interface Acl {
  /** A bit mask of `permission` values. */
  readonly permissions: number;
  /** "world", "digest", "auth", "ip", … */
  readonly scheme: string;
  /**
   * "anyone" for world, "user:base64(sha1(user:password))" for digest, and "" for auth, which means the connection's
   * authenticated identities.
   */
  readonly id: string;
}

/** Allows all clients to do everything. */
export const openAcl: readonly Acl[] = [{ permissions: permission.all, scheme: "world", id: "anyone" }];
/** Allows all clients to read. */
export const readAcl: readonly Acl[] = [{ permissions: permission.read, scheme: "world", id: "anyone" }];
/** Grants all permissions to the connection's authenticated identities. The client must have authenticated first. */
export const creatorAcl: readonly Acl[] = [{ permissions: permission.all, scheme: "auth", id: "" }];

/** An entry for a user of the digest scheme. */
export function digestAcl(user: string, password: string, permissions: number = permission.all): Acl {
  const digest = createHash("sha1").update(`${user}:${password}`).digest("base64");
  return { permissions, scheme: "digest", id: `${user}:${digest}` };
}

/** Replaces the entries for the connection's identities with entries for `creator`, which is `user:password`. */
export function withCreator(acl: readonly Acl[], creator: string): readonly Acl[] {
  const [user = "", ...password] = creator.split(":");
  return acl.map((entry) => (entry.scheme === "auth" ? digestAcl(user, password.join(":"), entry.permissions) : entry));
}

export function writeAcl(writer: JuteWriter, acl: readonly Acl[]): void {
  writer.list(acl, (entry) => {
    writer.int(entry.permissions);
    writer.text(entry.scheme);
    writer.text(entry.id);
  });
}

export function readAclList(reader: JuteReader): Acl[] {
  return reader.list(() => ({ permissions: reader.int(), scheme: reader.text(), id: reader.text() }));
}
