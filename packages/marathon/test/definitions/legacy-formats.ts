import { expect } from "vitest";
import type { Definition } from "./definition.ts";

const nothing = { cmd: null, args: null, user: null, container: null, acceptedResourceRoles: null, ipAddress: null };

/** Definitions in the formats that Marathon 0.15 to 1.4 accepted and returned. */
export const legacyFormats: readonly Definition[] = [
  { about: "fields that are null", json: { ...nothing, id: "/old", cmd: "serve" }, task: { command: { value: "serve" } } },
  {
    about: "uris, with archives extracted",
    json: { id: "/old", cmd: "serve", uris: ["http://files.example/a.tgz", "http://files.example/a.jar"] },
    task: { command: { uris: [{ extract: true }, { extract: false }] } },
  },
  {
    about: "ports as numbers",
    json: { id: "/old", cmd: "serve", ports: [8081, 0] },
    task: { discovery: { ports: { ports: [{}, {}] } } },
  },
  {
    about: "ports as required host ports",
    json: { id: "/old", cmd: "serve", ports: [31_055], requirePorts: true },
    task: { command: { environment: { PORT: "31055" } } },
  },
  {
    about: "no ports",
    json: { id: "/old", cmd: "work", ports: [] },
    task: { resources: expect.not.arrayContaining([expect.objectContaining({ name: "ports" })]) },
  },
  {
    about: "docker.network BRIDGE",
    json: {
      id: "/old",
      container: {
        type: "DOCKER",
        docker: {
          image: "old:1",
          network: "BRIDGE",
          portMappings: [{ containerPort: 80, hostPort: 0, servicePort: 10_500, protocol: "tcp" }],
        },
      },
    },
    task: { container: { docker: { network: "BRIDGE", port_mappings: [{ container_port: 80 }] } } },
  },
  {
    about: "docker.network host in lower case",
    json: { id: "/old", container: { type: "docker", docker: { image: "old:1", network: "host" } } },
    task: { container: { docker: { network: "HOST" } } },
  },
  {
    about: "docker.network USER with ipAddress.networkName",
    json: {
      id: "/old",
      container: { type: "DOCKER", docker: { image: "old:1", network: "USER" } },
      ipAddress: { networkName: "weave" },
    },
    task: { container: { docker: { network: "USER" }, network_infos: [{ name: "weave" }] } },
  },
  {
    about: "an IP address per container, with discovery ports",
    json: {
      id: "/old",
      cmd: "serve",
      ipAddress: {
        networkName: "calico",
        groups: ["dev"],
        labels: { tier: "front" },
        discovery: { ports: [{ number: 80, name: "http", protocol: "tcp" }] },
      },
    },
    task: {
      container: { network_infos: [{ name: "calico", labels: { tier: "front" } }] },
      discovery: { ports: { ports: [{ number: 80, name: "http" }] } },
    },
  },
  {
    about: "a health check with all fields that the old web UI sent",
    json: {
      id: "/old",
      cmd: "serve",
      healthChecks: [
        {
          protocol: "TCP",
          path: "/",
          portIndex: 0,
          command: null,
          gracePeriodSeconds: 5,
          intervalSeconds: 5,
          timeoutSeconds: 5,
          maxConsecutiveFailures: 0,
          ignoreHttp1xx: false,
        },
      ],
    },
  },
  {
    about: "a saved app that includes task counts",
    json: {
      id: "/old",
      cmd: "serve",
      tasksRunning: 1,
      tasksStaged: 0,
      deployments: [],
      versionInfo: { lastScalingAt: "2016-02-03T04:05:06.007Z", lastConfigChangeAt: "2016-02-03T04:05:06.007Z" },
    },
  },
  {
    about: "a partial upgrade strategy",
    json: { id: "/old", cmd: "serve", upgradeStrategy: { minimumHealthCapacity: 0.2 } },
  },
  {
    about: "conflicting uris and fetch",
    json: { id: "/old", cmd: "serve", uris: ["http://a"], fetch: [{ uri: "http://b" }] },
    refused: ["/", "cannot specify both uris and fetch fields"],
  },
  {
    about: "both docker.network and networks",
    json: { id: "/old", container: { docker: { image: "old:1", network: "HOST" } }, networks: [{ mode: "host" }] },
    refused: ["/", "must not specify both container.docker.network and networks"],
  },
  {
    about: "conflicting ports and portDefinitions",
    json: { id: "/old", cmd: "serve", ports: [81], portDefinitions: [{ port: 82 }] },
    refused: ["/", "cannot specify both ports and port definitions"],
  },
];
