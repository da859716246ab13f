/** Finds the directories in which an engine stores its images and the layers of its containers. */
import { existsSync } from "node:fs";
import { connect } from "node:http2";
import { connect as connectSocket } from "node:net";
import { buffer } from "node:stream/consumers";

/** The relevant part of the response to `GET /info`. */
export interface EngineInfo {
  readonly DockerRootDir: string;
  readonly Driver?: string;
  readonly DriverStatus?: readonly (readonly string[])[] | null;
  /** Since Docker 27. */
  readonly Containerd?: { readonly Address?: string };
}

const timeoutMs = 5_000;
/** For an engine that does not name its containerd, or an agent that may not open that socket. */
const defaultContainerdRoot = "/var/lib/containerd";

/** With the containerd image store, only containerd knows them: Docker's `data-root` does not move them. Never rejects. */
export async function imageDirectories({
  DockerRootDir,
  Driver,
  DriverStatus,
  Containerd,
}: EngineInfo): Promise<readonly string[]> {
  if (!DriverStatus?.some(([, value]) => value?.startsWith("io.containerd.snapshotter"))) return [DockerRootDir];
  const filters = ["type==io.containerd.content.v1", `type==io.containerd.snapshotter.v1,id==${Driver}`];
  const roots = Containerd?.Address ? await pluginRoots(Containerd.Address, filters).catch(() => []) : [];
  return roots.length > 0 ? roots : [existsSync(defaultContainerdRoot) ? defaultContainerdRoot : DockerRootDir];
}

/** Calls containerd's introspection service over gRPC. @param filters each shorter than 128 bytes */
async function pluginRoots(socket: string, filters: readonly string[]): Promise<readonly string[]> {
  const session = connect("http://containerd", { createConnection: () => connectSocket(socket) }).on("error", () => {});
  try {
    const message = Buffer.concat(filters.flatMap((filter) => [Buffer.of(0x0a, filter.length), Buffer.from(filter)]));
    const head = Buffer.alloc(5);
    head.writeUInt32BE(message.length, 1);
    const path = "/containerd.services.introspection.v1.Introspection/Plugins";
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" };
    const call = session.request(headers, { signal: AbortSignal.timeout(timeoutMs) });
    const response = await buffer(call.end(Buffer.concat([head, message])));
    const plugins = fieldsOf(response.subarray(head.length), 1);
    return plugins
      .flatMap((plugin) => fieldsOf(plugin, exportsField))
      .filter((entry) => String(fieldsOf(entry, 1)) === "root")
      .map((entry) => String(fieldsOf(entry, 2)));
  } finally {
    session.destroy();
  }
}

const exportsField = 5;

/** Returns the values of a field, from a protobuf message that has only strings and messages. */
function fieldsOf(message: Buffer, number: number): Buffer[] {
  const values: Buffer[] = [];
  let at = 0;
  const varint = (): number => {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  while (at < message.length) {
    const [tag, length] = [varint(), varint()];
    if (tag >> 3 === number) values.push(message.subarray(at, at + length));
    at += length;
  }
  return values;
}
