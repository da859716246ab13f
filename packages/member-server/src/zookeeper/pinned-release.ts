import { createHash } from "node:crypto";
import { mkdir, chmod } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { writeIfChanged } from "../machine/machine-files.ts";
import pinned from "./pinned-jars.json" with { type: "json" };

export interface PinnedJar {
  readonly name: string;
  /** The path in a Maven repository. */
  readonly path: string;
  readonly sha256: string;
}

export const pinnedVersion: string = pinned.version;

/** ZooKeeper and the libraries that its server needs, without Netty's optional native code. See also packaging/zookeeper-notices.txt. */
export const pinnedJars: readonly PinnedJar[] = Object.entries(pinned.checksums).map(([path, sha256]) => ({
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
  const remedy = `Install your distribution's package of ZooKeeper, or set ${repositoryVariable} to a mirror of Maven Central`;
  for (const { name, path, sha256 } of jars) {
    const url = `${repository.replace(/\/+$/, "")}/${path}`;
    const jar = await download(url).catch((error: unknown) => {
      const { message, cause } = error as Error;
      throw new Error(`Cannot download ${url}: ${cause instanceof Error ? cause.message : message}. ${remedy}`, { cause: error });
    });
    const actual = createHash("sha256").update(jar).digest("hex");
    if (actual !== sha256) throw new Error(`The SHA-256 checksum of ${url} is ${actual}, but must be ${sha256}. ${remedy}`);
    await storeJar(directory, name, jar);
  }
}

/** The server has its own user, which must be able to read the jar. */
export async function storeJar(directory: string, name: string, jar: Buffer): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeIfChanged(join(directory, name), jar);
  await chmod(join(directory, name), 0o644);
}

async function download(url: string): Promise<Buffer> {
  const [{ fetch }, { outboundDispatcher }] = await Promise.all([import("undici"), import("../machine/outbound-dispatcher.ts")]);
  const dispatcher = outboundDispatcher(maxJarBytes);
  try {
    const response = await fetch(url, { dispatcher, signal: AbortSignal.timeout(downloadTimeoutMs) });
    if (!response.ok || !response.body) throw new Error(`HTTP status ${response.status}`);
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > maxJarBytes) throw new Error(`the file is larger than ${maxJarBytes} bytes`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } finally {
    await dispatcher.destroy();
  }
}
