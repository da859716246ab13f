// Docker Swarm as one manager that also runs tasks, on the sandbox's private engine.
import { once } from "node:events";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { containerCommand } from "../docker-engine.mjs";
import { until } from "./daemon.mjs";

export async function start({ socket, imageId, batch }) {
  const call = async (path, body) => {
    const method = body === undefined ? "GET" : "POST";
    const sent = request({ socketPath: socket, method, path, headers: { "Content-Type": "application/json" } });
    const [response] = await once(sent.end(JSON.stringify(body)), "response");
    const content = await text(response);
    if (response.statusCode >= 300) throw new Error(`${path}: ${response.statusCode} ${content}`);
    return JSON.parse(content);
  };
  await call("/swarm/init", { ListenAddr: "127.0.0.1:2377", AdvertiseAddr: "127.0.0.1:2377" });
  await until(async () => (await call("/nodes")).some((node) => node.Status.State === "ready"), 20);
  return {
    async runContainers(count, version) {
      const spec = {
        Name: "containers",
        Mode: { Replicated: { Replicas: count } },
        UpdateConfig: { Parallelism: batch, Order: "stop-first" },
        TaskTemplate: {
          // Swarm tries to pull an image that is specified by its tag, even if the image is present.
          ContainerSpec: { Image: imageId, Command: containerCommand, Env: [`PEERS_VERSION=${version}`] },
          Resources: { Limits: { MemoryBytes: 32 * 2 ** 20 } },
          Networks: [{ Target: "host" }],
        },
      };
      const [service] = await call("/services");
      await call(service ? `/services/${service.ID}/update?version=${service.Version.Index}` : "/services/create", spec);
    },
    runningContainers: async (version) =>
      (await call("/tasks")).filter(
        ({ Status, Spec }) => Status.State === "running" && Spec.ContainerSpec.Env.includes(`PEERS_VERSION=${version}`),
      ).length,
  };
}
