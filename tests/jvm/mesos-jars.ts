import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join } from "node:path";

/** The jars that frameworks depend on, as a map from Maven Central path to expected SHA-256. */
const hashes = {
  "org/apache/mesos/mesos/1.11.0/mesos-1.11.0-shaded-protobuf.jar":
    "45af5970faac15eadb5a8e672ae8ba18e763fb0b72871811a5502a04ddfa56f9",
  "org/apache/mesos/mesos/1.11.0/mesos-1.11.0.jar": "340c7424220efdb460ed7c3d2d68cab9f597749f06a79906c22de6f21aba7074",
  "com/google/protobuf/protobuf-java/3.5.0/protobuf-java-3.5.0.jar":
    "49a3c7b3781d4b7b2d15063e125824260c9b46bdb62494b63b367b661fdb2b26",
  "org/apache/mesos/mesos/0.28.3/mesos-0.28.3.jar": "852eae48eec0faf1e757b1e38d4e7ba4238f7c402f9b128ff7a417916b1cec01",
  "com/google/protobuf/protobuf-java/2.6.1/protobuf-java-2.6.1.jar":
    "55aa554843983f431df5616112cf688d38aa17c132357afd1c109435bfdac4e6",
} as const;

type Jar = keyof typeof hashes;

/**
 * Three variants of the Mesos Java API: with shaded protobuf as Spark uses it, with plain protobuf as most frameworks use it, and
 * from before 1.0.
 */
export const mesosJars = {
  "1.11.0 with a protobuf of its own": ["org/apache/mesos/mesos/1.11.0/mesos-1.11.0-shaded-protobuf.jar"],
  "1.11.0 with protobuf 3.5": [
    "org/apache/mesos/mesos/1.11.0/mesos-1.11.0.jar",
    "com/google/protobuf/protobuf-java/3.5.0/protobuf-java-3.5.0.jar",
  ],
  "0.28.3 with protobuf 2.6": [
    "org/apache/mesos/mesos/0.28.3/mesos-0.28.3.jar",
    "com/google/protobuf/protobuf-java/2.6.1/protobuf-java-2.6.1.jar",
  ],
} as const satisfies Record<string, readonly Jar[]>;

/**
 * Downloads a jar once and caches it for all examples and tests.
 * @returns the path of the file
 */
export function downloadJar(jar: Jar): string {
  const file = join(homedir(), ".cache/mesolite-examples/jars", basename(jar));
  if (existsSync(file)) return file;
  mkdirSync(dirname(file), { recursive: true });
  const part = `${file}.${process.pid}`;
  try {
    const curl = spawnSync("curl", ["-fsSL", "--retry", "3", "-o", part, `https://repo1.maven.org/maven2/${jar}`], {
      encoding: "utf8",
    });
    if (curl.status !== 0) throw new Error(`Cannot download ${jar} from Maven Central: ${curl.error?.message ?? curl.stderr}`);
    const hash = createHash("sha256").update(readFileSync(part)).digest("hex");
    if (hash !== hashes[jar]) throw new Error(`${jar} has the unexpected SHA-256 ${hash}`);
    renameSync(part, file);
  } finally {
    rmSync(part, { force: true });
  }
  return file;
}
