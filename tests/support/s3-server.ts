/** A real S3 server: SeaweedFS from conda-forge. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { condaPrograms } from "./conda.ts";
import { start } from "./program.ts";
import { freePorts } from "./scratch.ts";
import { testPem } from "./test-certificates.ts";

const [accessKey, secretKey] = ["test-access-key", "test-secret-key"];
/** They may do only what the bucket's policy allows. */
export const agentCredentials = { accessKey: "agent-access-key", secretKey: "agent-secret-key" };

interface Options {
  /** The network of a test machine, as in `machine.host`. The default is loopback. */
  readonly host?: { readonly ip: string; readonly prefix: readonly string[] };
  /** Serves HTTPS with a certificate of `testCa`. */
  readonly hasTls?: boolean;
  /** The host name in the URL, instead of the address. */
  readonly name?: string;
}

/** Needs micromamba. restic creates the bucket. */
export async function startS3Server(
  dir: string,
  { host: { ip, prefix } = { ip: "127.0.0.1", prefix: [] }, hasTls, name: hostName = ip }: Options = {},
) {
  mkdirSync(dir, { recursive: true });
  const identities = [
    { name: "test", credentials: [{ accessKey, secretKey }], actions: ["Admin", "Read", "Write", "List"] },
    { name: "agent", credentials: [agentCredentials] },
  ];
  writeFileSync(join(dir, "s3.json"), JSON.stringify({ identities }));
  writeFileSync(join(dir, "s3.pem"), testPem([hostName]));
  const listeners = ["s3", "master", "volume", "filer"].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
  const ports = await freePorts(listeners.length);
  const args = [
    ...prefix,
    join(condaPrograms("seaweedfs", "4.18"), "weed"),
    ...["-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-master.telemetry=false", "-master.peers=none"],
    ...["-master.volumeSizeLimitMB=256", "-volume.max=100", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"],
    ...["-s3", "-s3.config=s3.json", `-s3.ip.bind=${ip}`, "-s3.port.iceberg=0"],
    ...(hasTls ? ["-s3.cert.file=s3.pem", "-s3.key.file=s3.pem"] : []),
    ...listeners.map((name, index) => `-${name}=${ports[index]}`),
  ];
  const server = start("/usr/bin/env", args, { cwd: dir });
  const stop = async (): Promise<void> => void (await server.stop("SIGKILL"));
  await server.waitForOutput("Start Seaweed S3 API Server", 120_000).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const port = ports[0] ?? 0;
  const repository = `s3:${hasTls ? "https" : "http"}://${hostName}:${port}/backups`;
  return {
    port,
    repository,
    /** For restic and `mesolite init --restore`. */
    env: { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey },
    /** The arguments of `mesolite config set`. */
    settings: [`backup.repository=${repository}`, `backup.s3_access_key=${accessKey}`, `backup.s3_secret_key=${secretKey}`],
    stop,
  };
}
