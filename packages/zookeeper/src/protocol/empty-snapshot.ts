import { JuteWriter } from "../jute/writer.ts";
import { type Acl, readAcl, writeAcl } from "./acl.ts";
import { adler32 } from "./adler32.ts";
import { configPath } from "./ensemble-config.ts";

/** "ZKSN" */
const magic = 0x5a4b534e;
const formatVersion = 2;

/**
 * Encodes a server's snapshot file with only the built-in nodes. A server that starts without a snapshot lets all clients write
 * to `/` until a client changes the ACL. With this file, `/` has `rootAcl` before the first client can connect.
 */
export function encodeEmptySnapshot(rootAcl: readonly Acl[]): Buffer {
  const writer = new JuteWriter();
  writer.int(magic);
  writer.int(formatVersion);
  writer.long(-1n); // The database ID.
  writer.int(0); // The number of sessions.

  const [rootAclId, readAclId] = [1n, 2n];
  writer.int(2);
  writer.long(rootAclId);
  writeAcl(writer, rootAcl);
  writer.long(readAclId);
  writeAcl(writer, readAcl);

  // The root's path is empty, because "/" marks the end of the nodes.
  for (const path of ["", "/zookeeper", configPath, "/zookeeper/quota"]) {
    writer.text(path);
    writer.buffer(new Uint8Array());
    writer.long(path === "" ? rootAclId : readAclId);
    writeZeroStat(writer);
  }
  writer.text("/");
  const content = writer.finish();

  const seal = new JuteWriter();
  seal.long(BigInt(adler32(content)));
  seal.text("/");
  return Buffer.concat([content, seal.finish()]);
}

/** A stored stat has two transaction IDs, two times, three versions, the ephemeral owner and one more transaction ID. */
function writeZeroStat(writer: JuteWriter): void {
  for (let field = 0; field < 4; field++) writer.long(0n);
  for (let field = 0; field < 3; field++) writer.int(0);
  for (let field = 0; field < 2; field++) writer.long(0n);
}
