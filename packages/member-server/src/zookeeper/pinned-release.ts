import { createHash } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { writeIfChanged } from "../machine/machine-files.ts";

export interface PinnedJar {
  readonly name: string;
  /** The path in a Maven repository. */
  readonly path: string;
  readonly sha256: string;
}

export const pinnedVersion = "3.9.4";

/** ZooKeeper and the libraries that its server needs, without Netty's optional native code. */
const checksums = {
  "commons-io/commons-io/2.17.0/commons-io-2.17.0.jar": "4aa4ca48f3dfd30b78220b7881d8cb93eac4093ec94361b6befa9487998a550b",
  "io/dropwizard/metrics/metrics-core/4.1.12.1/metrics-core-4.1.12.1.jar":
    "cec34936faa625039f4e46123eccaa10a9eb9d9a40c6075830cd81330e259cf9",
  "io/netty/netty-buffer/4.1.119.Final/netty-buffer-4.1.119.Final.jar":
    "32226218d854c2e51d4935a7ebe4663b72ecb9af4da881b86bf518e61aed48d3",
  "io/netty/netty-codec/4.1.119.Final/netty-codec-4.1.119.Final.jar":
    "c497934a057444b126a86e06f2b509188e48ca6c5a5e14c182a02f1e8c8d5fdb",
  "io/netty/netty-common/4.1.119.Final/netty-common-4.1.119.Final.jar":
    "991a69b1594dcad9926e268e7e94530cfdaa89feef42af26922a302d3e2e9212",
  "io/netty/netty-handler/4.1.119.Final/netty-handler-4.1.119.Final.jar":
    "9b49be98e36bb79a2025ffb5159aec87da2720cfa545f56de39c3bc108587b1b",
  "io/netty/netty-resolver/4.1.119.Final/netty-resolver-4.1.119.Final.jar":
    "3b6c9f9f6f360747213d154971dec1fc8852820dc1a98d055ff09d09676f8836",
  "io/netty/netty-tcnative-classes/2.0.70.Final/netty-tcnative-classes-2.0.70.Final.jar":
    "a79c1579313d4ad48a3ecc1d01a25da06d22d6449c3bcc369c2318749bcf55bc",
  "io/netty/netty-transport-classes-epoll/4.1.119.Final/netty-transport-classes-epoll-4.1.119.Final.jar":
    "38edbceb4d0f3c1c87bc8db9f812d317342c9c8e95a4a052fb796a2f78ad098e",
  "io/netty/netty-transport-native-unix-common/4.1.119.Final/netty-transport-native-unix-common-4.1.119.Final.jar":
    "8ae5618f69326e6d17b77b0140f9d277118dbd23906ca07638bc01365728c650",
  "io/netty/netty-transport/4.1.119.Final/netty-transport-4.1.119.Final.jar":
    "c0921ea0e79c3b936daabe08a26e926642a4ad24951d6115fb43362c21dfeb10",
  "org/apache/zookeeper/zookeeper-jute/3.9.4/zookeeper-jute-3.9.4.jar":
    "bd9750935add09b6cb920f7bcf0fa7b9a8165c45cdafd8ee1fc6808c46ec9094",
  "org/apache/zookeeper/zookeeper/3.9.4/zookeeper-3.9.4.jar": "7bb3bb38bbddbc71424c59a7a0b170a1b2147313a84c972225ab0568dab513bf",
  "org/slf4j/slf4j-api/2.0.13/slf4j-api-2.0.13.jar": "e7c2a48e8515ba1f49fa637d57b4e2f590b3f5bd97407ac699c3aa5efb1204a9",
  "org/slf4j/slf4j-simple/2.0.13/slf4j-simple-2.0.13.jar": "3153fe1d689cffb94f1530b58470c306685ba68844de8857116e3b6ebb81d9f7",
  "org/xerial/snappy/snappy-java/1.1.10.5/snappy-java-1.1.10.5.jar":
    "0f3f1857ed33116583f480b4df5c0218836c47bfbc9c6221c0d73f356decf37b",
};

export const pinnedJars: readonly PinnedJar[] = Object.entries(checksums).map(([path, sha256]) => ({
  name: basename(path),
  path,
  sha256,
}));

const repositoryVariable = "MESOLITE_MAVEN_REPOSITORY";
const maxJarBytes = 16 * 2 ** 20;
const downloadTimeoutMs = 5 * 60_000;

export function releaseDirOf(machineDir: string): string {
  return resolve(machineDir, "lib", `zookeeper-${pinnedVersion}`);
}

export function mavenRepository(): string {
  return process.env[repositoryVariable] || "https://repo.maven.apache.org/maven2";
}

/**
 * Downloads jars into `directory`. A jar is stored only if its checksum matches.
 * @throws an error with a remedy
 */
export async function fetchJars(jars: readonly PinnedJar[], repository: string, directory: string): Promise<void> {
  // The error messages contain the URL, so it must not contain a password.
  if (!/^https?:\/\/[^@]+$/.test(repository))
    throw new Error(`${repositoryVariable} must be an HTTP or HTTPS URL without credentials`);
  await mkdir(directory, { recursive: true });
  const remedy = `Install your distribution's package of ZooKeeper, or set ${repositoryVariable} to a mirror of Maven Central`;
  for (const { name, path, sha256 } of jars) {
    const url = `${repository.replace(/\/+$/, "")}/${path}`;
    const jar = await download(url).catch((error: unknown) => {
      const { message, cause } = error as Error;
      throw new Error(`Cannot download ${url}: ${cause instanceof Error ? cause.message : message}. ${remedy}`, { cause: error });
    });
    const actual = createHash("sha256").update(jar).digest("hex");
    if (actual !== sha256) throw new Error(`The SHA-256 checksum of ${url} is ${actual}, but must be ${sha256}. ${remedy}`);
    await writeIfChanged(join(directory, name), jar);
  }
}

async function download(url: string): Promise<Buffer> {
  const response = await fetch(url, { signal: AbortSignal.timeout(downloadTimeoutMs) });
  if (!response.ok || !response.body) {
    await response.body?.cancel();
    throw new Error(`HTTP status ${response.status}`);
  }
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    bytes += chunk.length;
    if (bytes > maxJarBytes) throw new Error(`the file is larger than ${maxJarBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
