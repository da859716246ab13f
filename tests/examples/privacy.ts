import { expect } from "vitest";
import { importImage } from "../docker/image.ts";
import { instancesOf } from "./example-app.ts";
import type { ExampleCluster } from "./example-cluster.ts";

const project = `services:
  shell: { image: "bash:debian", command: sleep 9999, stop_grace_period: 1s, networks: [team], x-mesolite: { constraints: [[machine, IS, agent1]] } }
networks:
  team: { external: true, name: "@team" }
`;

/** Checks that the team's Compose project reaches a port of an app, but neither another team nor a computer outside the cluster. */
export async function expectPrivate(cluster: ExampleCluster, app: string, port: number): Promise<void> {
  const { laptop, agents } = cluster;
  const [first] = agents;
  const instances = await instancesOf(cluster, app);
  const own = [`${app.split("/").toReversed().join(".")}mesolite.internal`, ...instances.map(({ ipAddress }) => ipAddress)];
  const probes = [...own, ...agents.map(({ ip }) => ip)].map(
    (host) => `timeout 10 bash -c ": < /dev/tcp/${host}/${port}" 2> /dev/null && echo ${host} &`,
  );
  const script = `bash -c '${probes.join(" ")} wait; echo done' 2> /dev/null`;
  const reached = async (output: Promise<string>): Promise<string[]> => (await output).trim().split("\n").sort();

  importImage(first.pathOf("/run/docker.sock"), "bash:debian", {
    programs: ["/usr/bin/bash", "/usr/bin/sleep", "/usr/bin/timeout"],
  });
  laptop.write("site/compose.yaml", project);
  await laptop.run("mesolite apply site");
  expect(await reached(laptop.run(`mesolite exec /data/site/shell -- ${script}`))).toEqual([...own, "done"].sort());
  await laptop.run("mesolite remove --yes -r /data/site");

  await first.run("mesolite team list other || mesolite team add other");
  for (const network of ["host", "@team"])
    expect(await reached(first.run(`mesolite run --group /other --cpus 0.1 --network ${network} -- ${script}`))).toEqual([
      "done",
    ]);

  for (const { ipAddress, host } of instances) await laptop.run(`ip route replace ${ipAddress} via ${host}`);
  expect(await reached(laptop.run(script))).toEqual(["done"]);
}
