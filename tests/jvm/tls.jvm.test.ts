/** Tests a Java framework and its executor against a TLS-only master and agent. */
import { afterAll, expect, test, vi } from "vitest";
import { need } from "../support/needs.ts";
import { runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { startableCluster, variablesOf } from "../support/tls-cluster.ts";
import { compilePuppet, Puppet } from "./puppet.ts";

const scratch = scratchDir("jvm-tls");
const certificates = `${scratch.path}/certs`;
afterAll(() => scratch.remove());

test("the JVM driver connects to masters and agents over TLS and verifies their certificates", async (context) => {
  need(context, "jdk");
  await runProgram("mesolite", ["certs", certificates]);
  const cluster = await startableCluster(scratch.path);
  cluster.master(variablesOf(certificates, "master", { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true" }));
  cluster.agent(variablesOf(certificates, "agent"));
  const classPath = compilePuppet("1.11.0 with protobuf 3.5", scratch.path);
  const master = `127.0.0.1:${cluster.ports.master}`;

  for (const [name, value] of Object.entries(variablesOf(certificates, "marathon"))) vi.stubEnv(name, value);
  const puppet = new Puppet(classPath, [master]);
  try {
    await puppet.waitForOutput("registered ");
    puppet.send("execute", "first", `java -Xmx64m -XX:+UseSerialGC -cp ${classPath} EchoExecutor`);
    await puppet.waitForOutput("first TASK_RUNNING");
    puppet.send("message", "first");
    await puppet.waitForOutput("first TASK_FINISHED");
    puppet.send("stop");
    expect(await puppet.exited()).toBe(0);
  } finally {
    puppet.kill();
  }

  vi.stubEnv("LIBPROCESS_SSL_CA_FILE", "");
  const untrustingDrivers = [new Puppet(classPath, [master])];
  vi.stubEnv("LIBPROCESS_SSL_VERIFY_SERVER_CERT", "false");
  vi.stubEnv("LIBPROCESS_SSL_REQUIRE_CLIENT_CERT", "true"); // This implies verifying the server.
  untrustingDrivers.push(new Puppet(classPath, [master]));
  try {
    for (const driver of untrustingDrivers)
      await vi.waitFor(() => expect(driver.output).toMatch(/127\.0\.0\.1:\d+ can't be trusted: /), 30_000);
  } finally {
    for (const driver of untrustingDrivers) driver.kill();
    vi.unstubAllEnvs();
  }
});
