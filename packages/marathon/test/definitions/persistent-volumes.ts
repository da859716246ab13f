import { expect } from "vitest";
import type { Definition } from "./definition.ts";

const volume = (persistent: object, more = {}) => ({ containerPath: "data", mode: "RW", persistent, ...more });

/** Apps with persistent volumes. */
export const persistentVolumes: readonly Definition[] = [
  {
    about: "a database with a persistent volume",
    json: { id: "/db", cmd: "db --data data", container: { type: "MESOS", volumes: [volume({ size: 500 })] } },
    task: {
      resources: expect.arrayContaining([
        expect.objectContaining({ disk: expect.objectContaining({ volume: { container_path: "data", mode: "RW" } }) }),
      ]),
    },
  },
  {
    about: "a persistent volume mounted at another path in an image",
    json: {
      id: "/db",
      container: {
        type: "DOCKER",
        docker: { image: "db:9" },
        volumes: [volume({ size: 64 }), { containerPath: "/var/lib/db", hostPath: "data", mode: "RW" }],
      },
    },
    task: { container: { volumes: [{ container_path: "/var/lib/db", host_path: "data" }] } },
  },
  {
    about: "several instances on distinct hosts, with legacy residency settings",
    json: {
      id: "/members",
      cmd: "member",
      instances: 3,
      constraints: [["hostname", "UNIQUE"]],
      container: { type: "MESOS", volumes: [volume({ type: "root", size: 10 })] },
      residency: { taskLostBehavior: "WAIT_FOREVER", relaunchEscalationTimeoutSeconds: 100 },
      upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 },
      acceptedResourceRoles: ["*"],
    },
    runs: 3,
  },
  {
    about: "a container path with a slash",
    json: { id: "/db", cmd: "db", container: { type: "MESOS", volumes: [volume({ size: 10 }, { containerPath: "a/b" })] } },
    refused: ["/container/volumes(0)/containerPath", /must not contain "\/"/],
  },
  {
    about: "a read-only persistent volume",
    json: { id: "/db", cmd: "db", container: { type: "MESOS", volumes: [volume({ size: 10 }, { mode: "RO" })] } },
    refused: ["/container/volumes(0)/mode", /must be RW/],
  },
  {
    about: "maxSize on a root volume",
    json: { id: "/db", cmd: "db", container: { type: "MESOS", volumes: [volume({ size: 10, maxSize: 20 })] } },
    refused: ["/container/volumes(0)/persistent/maxSize", "Only mount volumes can have maxSize"],
  },
  {
    about: "over-capacity during upgrades",
    json: {
      id: "/db",
      cmd: "db",
      container: { type: "MESOS", volumes: [volume({ size: 10 })] },
      upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
    },
    refused: ["/upgradeStrategy/maximumOverCapacity", /^got 1, expected 0/],
  },
];
