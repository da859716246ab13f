import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { services } from "@mesolite/cluster/services";
import { layoutOf, type MachineConfig, componentSpecs } from "@mesolite/member-server";
import { defaultPorts } from "@mesolite/membership";
import { parseDaemonFlags } from "@mesolite/service/define-service";
import { expect, onTestFinished, test } from "vitest";
import { machineFlags } from "./machine-flags.ts";

test("flags go to the daemons that have them, or to the one in their prefix", () => {
  const words = [
    "--attributes",
    "rack:a",
    "--proxy.port=81",
    "--zookeeper.plain_port",
    "2181",
    "--member.port=9444",
    "--dns.ip=127.0.0.1",
  ];
  expect(machineFlags("init", words)).toEqual({
    master: [],
    marathon: [],
    agent: ["--attributes=rack:a"],
    proxy: ["--port=81"],
    dns: ["--ip=127.0.0.1"],
    zookeeper: ["--plain_port=2181"],
    member: ["--port=9444"],
  });
});

test.each([
  ["--atributes=a:b", /join: unknown option --atributes.*--attributes/],
  ["--work_dir=/x", /use --dir/],
  ["--port=1", /--master.port or --agent.port/],
  ["--credentials=/x", /mesolite user/],
  ["--offer_timeout=soon", /master: .*offer_timeout/],
  ["--member.colour=red", /colour/],
])("%s is rejected before anything starts", (word, message) => {
  expect(() => machineFlags("join", [word])).toThrow(message);
});

// A daemon ignores an unknown variable, so a misspelled setting could silently disable authentication.
test.each(services)("every setting of $name is a valid flag, and the operator's flags take precedence", (service) => {
  const layout = layoutOf(mkdtempSync(join(tmpdir(), "machine-flags-")));
  onTestFinished(() => rmSync(layout.dir, { recursive: true }));
  for (const file of [layout.view, layout.zk]) mkdirSync(dirname(file));
  writeFileSync(layout.view, JSON.stringify({ name: "lab" }));
  for (const file of [layout.zk, layout.zkOfMaster, layout.zkOfMarathon]) writeFileSync(file, "zk://10.0.0.5:2281/mesos");
  writeFileSync(layout.acls, "{}");
  writeFileSync(layout.restartingAgents, "");
  writeFileSync(layout.daemonPorts, "5050,5051");
  writeFileSync(layout.daemonAddresses, "10.0.0.5:5050");
  writeFileSync(layout.marathons, "https://10.0.0.5:8443");
  const flags = machineFlags("init", ["--attributes=rack:a", "--agent_ping_timeout=9secs"]);
  const identity = { id: "0123456789", name: "a", role: "master", ip: "127.0.0.71", ports: defaultPorts } as const;
  const config: MachineConfig = {
    ...identity,
    format: 1,
    joinedAtMs: 0,
    clusterId: "c",
    secret: "s",
    supervisor: "foreground",
    flags,
  };
  const { args, env } = componentSpecs({ layout, config })[service.name];
  const names = Object.keys(env).flatMap((name) => /^(?:MESOS|MARATHON)_(.*)/.exec(name)?.[1]?.toLowerCase() ?? []);
  expect(names.filter((name) => !service.flags.some((spec) => spec.name === name))).toEqual([]);
  expect(names).toEqual(
    expect.arrayContaining(Object.keys(service.security.authenticationFlags).filter((name) => name !== "http_credentials")),
  );
  const outcome = parseDaemonFlags(service, { program: service.name, argv: args.slice(2), env });
  const expected = {
    master: { agent_ping_timeout: 9_000 },
    agent: { attributes: "machine:a;rack:a" },
    marathon: { disable_http: true },
    dns: { http_ip: "127.0.0.71" },
    proxy: { ip: "127.0.0.71" },
  };
  expect(outcome).toMatchObject({ kind: "flags", flags: expected[service.name] });
});
