/** Real servers for a backup repository, which stop with the test. Each function returns the `backup.*` settings without that prefix. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { onTestFinished } from "vitest";
import { start } from "./program.ts";
import { agentCredentials, startS3Server } from "./s3-server.ts";
import { freePorts } from "./scratch.ts";
import { testCa } from "./test-certificates.ts";

export type BackupValues = Readonly<Record<string, string>>;

async function rclone(dir: string, ...args: readonly string[]): Promise<string> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  mkdirSync(`${dir}/served`, { recursive: true });
  const server = start("/usr/bin/env", ["rclone", "serve", ...args, `--addr=${address}`, `${dir}/served`], {
    env: { HOME: dir },
  });
  onTestFinished(async () => void (await server.stop("SIGKILL")));
  await server.waitForOutput(address, 60_000);
  return address;
}

export const backupServers = {
  async rest(dir: string): Promise<BackupValues> {
    const serve = async (...args: string[]) =>
      `rest:http://${await rclone(dir, "restic", "--cache-objects=false", ...args)}/prod`;
    return {
      repository: await serve("--user=agent", "--pass=agent-secret $&@/'", "--append-only"),
      rest_user: "agent",
      rest_password: "agent-secret $&@/'",
      prune_repository: await serve("--user=pruner", "--pass=test-secret"),
      prune_rest_user: "pruner",
      prune_rest_password: "test-secret",
    };
  },
  async s3(dir: string): Promise<BackupValues> {
    const { repository, env, stop } = await startS3Server(dir, { hasTls: true });
    onTestFinished(stop);
    const allow = (actions: string, ...paths: string[]) => ({
      Effect: "Allow",
      Principal: "*",
      Action: actions.split(" "),
      Resource: paths.map((path) => `arn:aws:s3:::backups${path}`),
    });
    const Statement = [
      allow("s3:ListBucket s3:GetBucketLocation s3:GetObject s3:PutObject", "", "/*"),
      allow("s3:DeleteObject", "/locks/*"),
    ];
    writeFileSync(`${dir}/ca.pem`, testCa.certificate);
    const put = [
      "-fsS",
      "-XPUT",
      "--noproxy",
      "*",
      "--cacert",
      `${dir}/ca.pem`,
      "-Hx-amz-content-sha256:UNSIGNED-PAYLOAD",
      "--aws-sigv4",
      "aws:amz:us-east-1:s3",
      "-u",
      Object.values(env).join(":"),
    ];
    const bucket = repository.slice("s3:".length);
    execFileSync("curl", [...put, bucket]);
    execFileSync("curl", [...put, `${bucket}?policy=`, "--json", JSON.stringify({ Version: "2012-10-17", Statement })]);
    return {
      repository,
      ca_certificate: testCa.certificate,
      s3_access_key: agentCredentials.accessKey,
      s3_secret_key: agentCredentials.secretKey,
      prune_s3_access_key: env.AWS_ACCESS_KEY_ID,
      prune_s3_secret_key: env.AWS_SECRET_ACCESS_KEY,
    };
  },
  async sftp(dir: string): Promise<BackupValues> {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", `${dir}/key`]);
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    mkdirSync("/run/sshd", { recursive: true });
    const options = [
      `ListenAddress=${address}`,
      `HostKey=${dir}/key`,
      `AuthorizedKeysFile=${dir}/key.pub`,
      "StrictModes=no",
      "PidFile=none",
      "Subsystem=sftp internal-sftp",
    ];
    const server = start("/usr/sbin/sshd", ["-De", "-f/dev/null", ...options.map((option) => `-o${option}`)]);
    onTestFinished(async () => void (await server.stop("SIGKILL")));
    await server.waitForOutput("Server listening");
    return {
      repository: `sftp://root@${address}/${dir}/my backups`,
      ssh_key: readFileSync(`${dir}/key`, "utf8"),
      ssh_host_key: readFileSync(`${dir}/key.pub`, "utf8"),
    };
  },
};
