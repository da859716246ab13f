import { expect } from "vitest";
import type { Definition } from "./definition.ts";

const image = { image: "registry.example/web:3" };

/** Images, networks and volumes. */
export const containers: readonly Definition[] = [
  {
    about: "an image with its own command",
    json: { id: "/web", container: { type: "DOCKER", docker: image } },
    task: {
      container: { type: "DOCKER", docker: { image: "registry.example/web:3", network: "HOST", privileged: false } },
      command: { shell: false },
    },
  },
  {
    about: "an image with arguments for its entry point",
    json: { id: "/web", args: ["--verbose", "--root=/srv"], container: { type: "DOCKER", docker: image } },
    task: { command: { shell: false, arguments: ["--verbose", "--root=/srv"] } },
  },
  {
    about: "an image on a bridge, with one dynamic and one fixed host port",
    json: {
      id: "/web",
      networks: [{ mode: "container/bridge" }],
      container: {
        type: "DOCKER",
        docker: image,
        portMappings: [
          { containerPort: 8000, hostPort: 0, name: "http", labels: { VIP_0: "/web:80" } },
          { containerPort: 9000, hostPort: 31_090, protocol: "udp" },
        ],
      },
    },
    task: {
      container: {
        docker: {
          network: "BRIDGE",
          port_mappings: [{ container_port: 8000 }, { container_port: 9000, host_port: 31_090, protocol: "udp" }],
        },
      },
      discovery: {
        ports: { ports: [{ name: "http", labels: { VIP_0: "/web:80", "network-scope": "host" } }, { number: 31_090 }] },
      },
    },
  },
  {
    about: "Docker parameters, privileged mode and a forced pull",
    json: {
      id: "/agent-of-something",
      container: {
        type: "DOCKER",
        docker: { ...image, privileged: true, forcePullImage: true, parameters: [{ key: "ulimit", value: "nofile=4096" }] },
      },
    },
    task: {
      container: {
        docker: {
          privileged: true,
          force_pull_image: true,
          parameters: expect.arrayContaining([{ key: "ulimit", value: "nofile=4096" }]),
        },
      },
    },
  },
  {
    about: "an image from a private registry",
    json: {
      id: "/private",
      container: { type: "DOCKER", docker: { ...image, pullConfig: { secret: "registry" } } },
      secrets: { registry: { source: "/shop/registry" } },
    },
    task: { container: { mesos: { image: { docker: { config: {} } } } } },
  },
  {
    about: "host volumes, one of them read-only",
    json: {
      id: "/reader",
      container: {
        type: "DOCKER",
        docker: image,
        volumes: [
          { containerPath: "/etc/site", hostPath: "/srv/site", mode: "RO" },
          { containerPath: "/var/cache", hostPath: "/var/cache/site", mode: "RW" },
        ],
      },
    },
    task: {
      container: {
        volumes: [
          { container_path: "/etc/site", host_path: "/srv/site", mode: "RO" },
          { container_path: "/var/cache", host_path: "/var/cache/site", mode: "RW" },
        ],
      },
    },
  },
  {
    about: "a volume from a Docker volume driver",
    json: {
      id: "/ledger",
      container: {
        type: "DOCKER",
        docker: image,
        volumes: [
          {
            containerPath: "/ledger",
            mode: "RW",
            external: { name: "ledger-1", provider: "dvdi", options: { "dvdi/driver": "rexray" } },
          },
        ],
      },
    },
    task: {
      container: { volumes: [{ container_path: "/ledger", source: { docker_volume: { driver: "rexray", name: "ledger-1" } } }] },
    },
  },
  {
    about: "a secret as a file",
    json: {
      id: "/signer",
      cmd: "sign --key key.pem",
      container: { type: "MESOS", volumes: [{ containerPath: "key.pem", secret: "key" }] },
      secrets: { key: { source: "shop/key" } },
    },
    task: { container: { volumes: [{ container_path: "key.pem", mode: "RO", source: { type: "SECRET" } }] } },
  },
  {
    about: "an image in the mesos containerizer",
    json: { id: "/light", cmd: "serve", container: { type: "MESOS", docker: { image: "alpine:3", forcePullImage: true } } },
    task: { container: { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: "alpine:3" }, cached: false } } } },
  },
  {
    about: "a named container network without host ports",
    json: {
      id: "/inner",
      cmd: "serve",
      networks: [{ mode: "container", name: "backend", labels: { zone: "inner" } }],
      container: { type: "MESOS", portMappings: [{ containerPort: 7000, name: "rpc" }] },
    },
    task: {
      container: { network_infos: [{ name: "backend", labels: { zone: "inner" } }] },
      discovery: { ports: { ports: [{ number: 7000, name: "rpc", labels: { "network-scope": "container" } }] } },
    },
  },
  {
    about: "two networks, with a port mapped on one of them",
    json: {
      id: "/gateway",
      cmd: "route",
      networks: [
        { mode: "container", name: "inside" },
        { mode: "container", name: "outside" },
      ],
      container: { type: "MESOS", portMappings: [{ containerPort: 443, hostPort: 0, networkNames: ["outside"] }] },
    },
    task: {
      container: {
        network_infos: [
          expect.not.objectContaining({ port_mappings: expect.anything() }),
          { name: "outside", port_mappings: [{ container_port: 443 }] },
        ],
      },
    },
  },
  {
    about: "the default network from a flag",
    json: { id: "/somewhere", cmd: "serve", networks: [{ mode: "container" }] },
    flags: { defaultNetworkName: "everybody" },
    task: { container: { network_infos: [{ name: "everybody" }] } },
  },
  {
    about: "a Mesos containerizer bridge named by a flag",
    json: { id: "/bridged", cmd: "serve", networks: [{ mode: "container/bridge" }], container: { type: "MESOS" } },
    flags: { mesosBridgeName: "br7" },
    task: { container: { network_infos: [{ name: "br7", port_mappings: [{ protocol: "tcp" }] }] } },
  },
  {
    about: "a host port that is ambiguous between two networks",
    json: {
      id: "/a",
      cmd: "a",
      networks: [{ name: "one" }, { name: "two" }],
      container: { type: "MESOS", portMappings: [{ containerPort: 443, hostPort: 0 }] },
    },
    refused: ["/container/portMappings(0)/networkNames", /must name exactly one network/],
  },
  {
    about: "a Docker container without an image",
    json: { id: "/a", cmd: "a", container: { type: "DOCKER", docker: {} } },
    refused: ["/container/docker/image", /'image' is undefined/],
  },
  {
    about: "a Docker container on two networks",
    json: { id: "/a", container: { type: "DOCKER", docker: image }, networks: [{ name: "one" }, { name: "two" }] },
    refused: ["/networks", /may only specify a single container network/],
  },
  {
    about: "a network without a name",
    json: { id: "/a", cmd: "a", networks: [{ mode: "container" }] },
    refused: ["/networks(0)/name", /needs a name/],
  },
  {
    about: "the host network combined with another network",
    json: { id: "/a", cmd: "a", networks: [{ mode: "host" }, { mode: "container", name: "n" }] },
    refused: ["/networks", /one host network/],
  },
  {
    about: "two instances with the same external volume",
    json: {
      id: "/a",
      instances: 2,
      container: {
        type: "DOCKER",
        docker: image,
        volumes: [
          { containerPath: "/d", mode: "RW", external: { name: "d", provider: "dvdi", options: { "dvdi/driver": "x" } } },
        ],
      },
    },
    refused: ["/instances", /limited to 1 when declaring DVDI volumes/],
  },
];
