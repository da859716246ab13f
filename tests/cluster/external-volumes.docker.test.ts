// Tests Docker apps that keep their data on a Docker volume driver's volume, including their pre-kill commands.
import { expect, test } from "vitest";
import { docker, importShellImage } from "../docker/image.ts";
import { addNetns, type Netns } from "../support/machines/netns.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { type ExplainedCluster, startExplained } from "../explain/explained-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { onMachineWith } from "../support/needs.ts";

const image = "mesolite-test/shell:1";
let netns: Netns;
let engine: PrivateDockerd | undefined;
let cluster: ExplainedCluster | undefined;

const { beforeAll, afterAll } = onMachineWith("docker", "netns");
beforeAll(async () => {
  netns = addNetns();
  engine = await startPrivateDockerd({ netns: netns.name });
  importShellImage(engine.socket, image);
  cluster = await startExplained("external", ["--containerizers=docker,mesos", `--docker_socket=${engine.socket}`]);
});
afterAll(async () => {
  await cluster?.stop();
  await engine?.stop();
  netns?.remove();
});

/** Returns what the app's containers have written to the volume. */
function written(): string {
  const mounted = ["run", "--rm", "--network", "none", "-v", "ledger:/ledger", image, "/bin/sh", "-c", "cat /ledger/lines"];
  return docker(engine!.socket, ...mounted);
}

async function writes(wanted: RegExp): Promise<void> {
  await eventually(`the volume has ${wanted}`, () => wanted.test(written()));
}

test("a new instance sees the data written by the previous instance and its pre-kill command", async () => {
  const external = { name: "ledger", provider: "dvdi", options: { "dvdi/driver": "local" } };
  const container = { type: "DOCKER", docker: { image }, volumes: [{ containerPath: "/ledger", mode: "RW", external }] };
  const cmd = "echo begun >> /ledger/lines; trap 'echo ended >> /ledger/lines; exit 0' TERM; while :; do sleep 0.1; done";
  const beforeKill = { cmd: "echo left >> /ledger/lines; echo said", timeoutSeconds: 20 };
  await cluster!.deploy({ id: "/ledger", cmd, container, beforeKill });
  await writes(/^begun$/);
  expect(docker(engine!.socket, "volume", "inspect", "--format", "{{.Driver}}", "ledger")).toBe("local");
  await json(`${cluster!.marathonUrl}/v2/apps//ledger/restart`, { method: "POST", body: {} });
  await writes(/^begun\nleft\nended\nbegun$/);
  await cluster!.destroy("/ledger");
  await writes(/^begun\nleft\nended\nbegun\nleft\nended$/);
});
