// The minimum memory that a master needs for a cluster: the encoded agents and tasks, indexed by ID. Reports its resident memory
// to the parent.
//   argv[2]: a file of records: kind (0 agent, 1 task), ID length, ID, data length (4 bytes), data
import { readFileSync } from "node:fs";

const bytes = readFileSync(process.argv[2]);
/** For each kind, maps an ID to the offset of the record's data length. */
const places = [new Map(), new Map()];
for (let at = 0; at < bytes.length;) {
  const lengthAt = at + 2 + bytes[at + 1];
  places[bytes[at]].set(bytes.latin1Slice(at + 2, lengthAt), lengthAt);
  at = lengthAt + 4 + bytes.readUInt32LE(lengthAt);
}
const [agents, tasks] = places.map(({ size }) => size);
process.send({ agents, tasks, rssMB: process.memoryUsage.rss() / 1e6 });
process.on("message", () => process.exit(0));
process.on("disconnect", () => process.exit(0));
