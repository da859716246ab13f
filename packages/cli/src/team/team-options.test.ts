import { Command } from "commander";
import { expect, test } from "vitest";
import { addTeamOptions, teamChangeOf } from "./team-options.ts";

function changeOf(line: string) {
  const command = addTeamOptions(new Command().exitOverride().configureOutput({ writeErr: () => {} }));
  return teamChangeOf(command.parse(line.split(" "), { from: "user" }), { guarantee: { cpus: 1 }, limit: { cpus: 4, gpus: 1 } });
}

test.each<[string, object]>([
  ["--limit mem=1.5GB,gpus=none --limit disk:100", { limit: { cpus: 4, mem: 1536, disk: 100 } }],
  ["--guarantee none --no-preemptible", { guarantee: {}, preemptible: false }],
  ["--local-fetch /a,/b --local-fetch /c", { policy: { local_fetches: ["/a,/b", "/c"] } }],
  ["--network /a/bus", { policy: { networks: ["host", "container/bridge", "/a/bus"] } }],
  ["--network /a/bus --network host", { policy: { networks: ["/a/bus", "host"] } }],
  ["--listen-port 80,443", { policy: { listen_ports: ["80", "443"] } }],
  ["--docker-parameter mount=a,b", { policy: { docker_parameters: ["mount=a,b"] } }],
  ["--host none --network default --no-container-root", { policy: { hosts: [], networks: null, container_root: false } }],
])("%s changes nothing else", (line, change) => {
  expect(changeOf(line)).toEqual(change);
});

test.each(["--limit 8", "--limit cpus=-1", "--limit cpus=", "--limit cpus=500m", "--weight x"])("rejects %s", (line) => {
  expect(() => changeOf(line)).toThrow("is invalid");
});
