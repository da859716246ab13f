import { existsSync, readFileSync, statSync } from "node:fs";
import { expect, it, vi, onTestFinished, test } from "vitest";
import { resticCommand, resticError } from "./restic.ts";
import { startForwardProxy } from "../../../tests/support/forward-proxy.ts";
import { freePorts } from "../../../tests/support/scratch.ts";

const at = (location: string, environment = {}) => ({ location, passphrase: "p", environment });

it.each([
  "",
  "/",
  "backups",
  "rclone:x:y",
  "s3:http://127.0.0.1",
  "s3:http://u:p@127.0.0.1/b",
  "s3:127.0.0.1:70000/b",
  "sftp:-v:/x",
  "rest:http://u:p@127.0.0.1/",
])("rejects the location %j", (location) => expect(resticCommand(at(location))).rejects.toThrow("must be s3:"));

it("keeps the password of a REST server out of messages", async () => {
  const url = "rest:http://me:sesame@127.0.0.1/";
  expect(resticError(at("rest:http://127.0.0.1/"), `Fatal: create repository at ${url} failed`).message).not.toContain("sesame");
  await expect(resticCommand(at(url))).rejects.toThrow(/^(?!.*sesame).*backup.rest_password/);
});

it("requires both S3 credentials", async () => {
  await expect(resticCommand(at("s3:http://127.0.0.1/b", { AWS_ACCESS_KEY_ID: "a" }))).rejects.toThrow("backup.s3_secret_key");
});

it("explains a directory that this machine does not have", async () => {
  await expect(resticCommand(at(`${import.meta.dirname}/none`))).rejects.toThrow("must be shared by all machines");
});

it("passes SSH keys in private files, and only the known variables", async () => {
  const environment = { SSH_KEY: "key", SSH_HOST_KEY: "nas ssh-ed25519 AAAAC3 root@nas", RESTIC_KEY_HINT: "1", OTHER: "x" };
  const command = await resticCommand(at("sftp://me@[::1]:2222//srv", environment));
  const option = (name: string): string => new RegExp(`'-o${name}=(.*?)'`).exec(command.args.join())?.[1] ?? "";
  expect(["Port", "User", "StrictHostKeyChecking"].map(option)).toEqual(["2222", "me", "yes"]);
  expect(readFileSync(option("UserKnownHostsFile"), "utf8")).toBe("* ssh-ed25519 AAAAC3\n");
  expect(statSync(option("IdentityFile")).mode & 0o777).toBe(0o600);
  expect(Object.keys(environment).filter((name) => name in command.env)).toEqual(["RESTIC_KEY_HINT"]);
  await command.close();
  expect(existsSync(option("IdentityFile"))).toBe(false);
});

it.each([
  ["spawn restic ENOENT", "notInstalled"],
  ["unable to create lock in backend: repository is already locked exclusively by PID 1", "locked"],
  ["subprocess ssh: Host key verification failed.\nFatal: unable to open repository", "denied"],
  ["Fatal: unable to open config file: Stat: Access Denied.\nIs there a repository at the following location?", "denied"],
  ["Fatal: unable to open config file: Stat: The specified bucket does not exist", "missing"],
])("classifies %j", (output, code) => {
  expect(resticError(at("/backups"), output).code).toBe(code);
});

test("an S3 server that is out of reach is also reported with a proxy", async () => {
  const [proxy, [port]] = [await startForwardProxy(), await freePorts(1)];
  onTestFinished(() => void vi.unstubAllEnvs());
  const environment = { AWS_ACCESS_KEY_ID: "a", AWS_SECRET_ACCESS_KEY: "b" };
  const open = (host: string) => resticCommand({ location: `s3:${host}:${port}/b`, passphrase: "p", environment });
  vi.stubEnv("https_proxy", proxy.url);
  await expect(open("s3.test")).rejects.toThrow(/Cannot reach.*status 503/);
  await expect(open("127.0.0.1")).rejects.toThrow(/Cannot reach.*ECONNREFUSED/);
  vi.stubEnv("https_proxy", new URL(proxy.url).origin);
  await expect(open("s3.test")).rejects.toThrow(/Cannot reach.*status 407/);
});
