import { expect } from "vitest";
import type { Definition } from "./definition.ts";

/** Commands that run directly on the host, with their files, variables, limits and ports. */
export const commands: readonly Definition[] = [
  {
    about: "a command with variables, as a user",
    json: { id: "/tools/clock", cmd: "while date; do sleep $PAUSE; done", user: "nobody", env: { PAUSE: "5" } },
    task: {
      name: "clock.tools",
      command: {
        shell: true,
        value: "while date; do sleep $PAUSE; done",
        user: "nobody",
        environment: { PAUSE: "5", MARATHON_APP_ID: "/tools/clock" },
      },
    },
  },
  {
    about: "a program with its arguments, without a shell",
    json: { id: "/greeter", args: ["/usr/bin/printf", "%s\\n", "hello there"] },
    task: { command: { shell: false, value: "/usr/bin/printf", arguments: ["/usr/bin/printf", "%s\\n", "hello there"] } },
  },
  {
    about: "all resource types, and several instances",
    json: { id: "/grinder", cmd: "grind", cpus: 0.25, mem: 48, disk: 200, instances: 5 },
    runs: 5,
    task: {
      command: {
        environment: {
          MARATHON_APP_RESOURCE_CPUS: "0.25",
          MARATHON_APP_RESOURCE_MEM: "48.0",
          MARATHON_APP_RESOURCE_DISK: "200.0",
        },
      },
    },
  },
  { about: "an app with zero instances", json: { id: "/later", cmd: "run-later", instances: 0 }, runs: 0 },
  {
    about: "labels that are passed to the tasks",
    json: { id: "/labelled", cmd: "serve", labels: { team: "payments", "cost-centre": "42" } },
    task: {
      labels: { team: "payments", "cost-centre": "42" },
      command: { environment: { MARATHON_APP_LABEL_COST_CENTRE: "42" } },
    },
  },
  {
    about: "files to fetch: unpacked, kept packed, executable, cached, under another name",
    json: {
      id: "/fetcher",
      cmd: "./bin/start",
      fetch: [
        { uri: "http://files.example/app.tar.gz" },
        { uri: "http://files.example/data.zip", extract: false, cache: true },
        { uri: "http://files.example/tool", executable: true, destPath: "bin/start" },
      ],
    },
    task: {
      command: {
        uris: [
          { value: "http://files.example/app.tar.gz", extract: true, executable: false, cache: false },
          { value: "http://files.example/data.zip", extract: false, cache: true },
          { value: "http://files.example/tool", executable: true, output_file: "bin/start" },
        ],
      },
    },
  },
  {
    about: "a kill grace period",
    json: { id: "/slow-to-end", cmd: "drain-and-stop", taskKillGracePeriodSeconds: 90 },
    task: { kill_policy: { grace_period: { nanoseconds: 90e9 } } },
  },
  {
    about: "limits above the requests, one of them unlimited",
    json: { id: "/bursty", cmd: "burst", cpus: 0.5, mem: 64, resourceLimits: { cpus: "unlimited", mem: 256 } },
    task: { limits: { cpus: { value: Infinity }, mem: { value: 256 } } },
  },
  {
    about: "a custom executor",
    json: { id: "/own-executor", cmd: "job.py", executor: "/opt/run-python", executorResources: { cpus: 0.2, mem: 40 } },
    task: { executor: { command: { shell: true, value: "chmod ug+rx '/opt/run-python' && exec '/opt/run-python' job.py" } } },
  },
  {
    about: "the built-in command executor, selected by name",
    json: { id: "/plain", cmd: "true; sleep 9", executor: "//cmd" },
    task: { command: { value: "true; sleep 9" } },
  },
  {
    about: "a terminal",
    json: { id: "/shell", cmd: "top", tty: true, container: { type: "MESOS" } },
    task: { container: { tty_info: {} } },
  },
  {
    about: "a password in a variable",
    json: { id: "/db-client", cmd: "connect", env: { PASSWORD: { secret: "pw" } }, secrets: { pw: { source: "shop/db" } } },
    task: { command: { environment: { PASSWORD: "sesame" } } },
  },
  {
    about: "custom backoff settings",
    json: { id: "/flaky", cmd: "flake", backoffSeconds: 10, backoffFactor: 2, maxLaunchDelaySeconds: 600 },
  },
  {
    about: "no port at all",
    json: { id: "/silent", cmd: "compute", portDefinitions: [] },
    task: { resources: expect.not.arrayContaining([expect.objectContaining({ name: "ports" })]) },
  },
  {
    about: "named ports, one with two protocols and a VIP label",
    json: {
      id: "/dns",
      cmd: "dnsd --port $PORT_QUERY --admin $PORT1",
      portDefinitions: [
        { port: 0, protocol: "udp,tcp", name: "query", labels: { VIP_0: "/dns:53" } },
        { port: 0, name: "admin" },
      ],
    },
    task: {
      discovery: {
        ports: {
          ports: [
            { name: "query", protocol: "udp", labels: { VIP_0: "/dns:53" } },
            { name: "query", protocol: "tcp" },
            { name: "admin", protocol: "tcp" },
          ],
        },
      },
    },
  },
  {
    about: "a required host port",
    json: { id: "/fixed", cmd: "serve", portDefinitions: [{ port: 31_077, name: "web" }], requirePorts: true },
    task: { command: { environment: { PORT0: "31077", PORT_WEB: "31077" } } },
  },
  {
    about: "port and host variables with a prefix",
    json: { id: "/prefixed", cmd: "serve" },
    flags: { envVarsPrefix: "MY_" },
    task: { command: { environment: { MY_HOST: "host-0" } } },
  },
  {
    about: "neither a command nor an image",
    json: { id: "/empty" },
    refused: ["/", /must either contain one of 'cmd' or 'args'/],
  },
  {
    about: "both cmd and args",
    json: { id: "/both", cmd: "a", args: ["b"] },
    refused: ["/", /must either contain one of 'cmd' or 'args'/],
  },
  { about: "an id with capitals", json: { id: "/Shop", cmd: "a" }, refused: ["/id", /^must fully match regular expression/] },
  { about: "negative memory", json: { id: "/a", cmd: "a", mem: -1 }, refused: ["/mem", "error.min"] },
  {
    about: "two ports with the same name",
    json: { id: "/a", cmd: "a", portDefinitions: [{ name: "web" }, { name: "web" }] },
    refused: ["/portDefinitions", "Port names must be unique."],
  },
  {
    about: "a reference to an undefined secret",
    json: { id: "/a", cmd: "a", env: { KEY: { secret: "none" } } },
    refused: ["/env/KEY", /which is not defined/],
  },
];
