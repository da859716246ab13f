/**
 * Completes a service that a client has converted from Compose files. What the files leave open comes from the deployed service, so
 * that applying the same files restarts nothing.
 */
import type { App, RawApp, RawContainer, RawPortMapping } from "./app.ts";

/** @param services the number of services in the project */
export function mergeService(sent: RawApp, deployed: App | undefined, services: number): RawApp {
  const cpus = sent.cpus ?? defaultRequest("cpus", sent, deployed, services);
  const mem = sent.mem ?? defaultRequest("mem", sent, deployed, services);
  const { container } = sent;
  if (!deployed || !container) return { ...sent, cpus, mem };
  const merged = {
    ...sent,
    cpus,
    mem,
    container: { ...container, volumes: withSecretFiles(container, deployed), portMappings: withKeptPorts(sent, deployed) },
  };
  return sent.compose?.isImageUnknown ? withImageHosts(withImageCheck(withPin(merged, deployed), deployed), deployed) : merged;
}

/** The services of a large project share `total`, so that it fits on a small machine. */
const defaultRequests = { cpus: { max: 0.1, min: 0.01, total: 1 }, mem: { max: 128, min: 32, total: 2048 } };

function defaultRequest(name: "cpus" | "mem", sent: RawApp, deployed: App | undefined, services: number): number {
  const { max, min, total } = defaultRequests[name];
  const share = Math.min(max, Math.max(min, Number((Math.floor(total / min / services) * min).toFixed(2))));
  // Another request would restart the service whenever the project grows.
  const kept = deployed && deployed[name] >= min && deployed[name] <= max ? deployed[name] : share;
  const limit = sent.resourceLimits?.[name];
  // The targets of autoscaling are relative to the request.
  return Math.min(sent.autoscale ? max : kept, typeof limit === "number" ? limit : Infinity);
}

/** `convert` omits the mode and owner of a secret, which would make the file readable by all. */
function withSecretFiles({ volumes }: RawContainer, deployed: App): RawContainer["volumes"] {
  const known = new Map(deployed.container?.volumes.map(({ containerPath, secretFile }) => [containerPath, secretFile]));
  return volumes?.map((volume) =>
    volume.secret === undefined ? volume : { ...volume, secretFile: volume.secretFile ?? known.get(volume.containerPath) },
  );
}

/**
 * Instances on Docker's bridge get traffic only on the ports of the current definition, so a move to the cluster network keeps all
 * ports. They stay afterwards, because removing them would restart the service again.
 */
function withKeptPorts({ networks, container }: RawApp, deployed: App): RawContainer["portMappings"] {
  const given = container?.portMappings;
  // A network in `none/` implements `network_mode: none`.
  if (!given || !/^\/(?!.*\/none\/[^/]+$)/.test(networks?.[0]?.name ?? "")) return given;
  const isMoving = deployed.networks[0]?.mode === "container/bridge";
  const kept = (deployed.container?.portMappings ?? []).filter(({ name, containerPort, isKept }) =>
    isMoving ? name === `port-${containerPort}` : isKept,
  );
  const protocols = new Map(kept.map(({ containerPort, protocol }) => [containerPort, protocol]));
  const widened = given.map((port): RawPortMapping => {
    const { containerPort = 0, hostPort, protocol = "tcp" } = port;
    if (protocol === "udp,tcp" || (protocols.get(containerPort) ?? protocol) === protocol) return port;
    return { ...port, protocol: "udp,tcp", hostProtocol: hostPort ? protocol : undefined, isKept: true };
  });
  const numbers = new Set(given.map(({ containerPort }) => containerPort));
  const others = kept.flatMap(({ name, containerPort, protocol }) =>
    numbers.has(containerPort) ? [] : { name, containerPort, clusterPort: containerPort, protocol, isKept: true },
  );
  return [...widened, ...others];
}

function withPin(sent: RawApp, { container, compose }: App): RawApp {
  const [docker, image] = [sent.container?.docker, container?.docker?.image];
  if (!docker || !sent.compose || docker.forcePullImage) return sent;
  if (image?.startsWith(`${docker.image}@`)) return { ...sent, container: { ...sent.container, docker: { ...docker, image } } };
  return image === docker.image
    ? { ...sent, compose: { ...sent.compose, imageId: sent.compose.imageId ?? compose?.imageId } }
    : sent;
}

/** The parameter `no-healthcheck` shows that the image has a `HEALTHCHECK`. A registry that is down must not remove that check. */
function withImageCheck(sent: RawApp, { container, healthChecks }: App): RawApp {
  const [docker, deployed] = [sent.container?.docker, container?.docker?.parameters ?? []];
  const isMark = ({ key }: { readonly key: string }): boolean => key === "no-healthcheck";
  const index = deployed.findIndex(isMark);
  if (!docker || index < 0) return sent;
  const given = docker.parameters ?? [];
  const parameters = given.some(isMark) ? given : given.toSpliced(index, 0, deployed[index]!);
  return {
    ...sent,
    healthChecks: sent.healthChecks ?? (sent.lifecycle === "once" ? [] : healthChecks.filter(({ command }) => command)),
    container: { ...sent.container, docker: { ...docker, parameters } },
  };
}

function withImageHosts(sent: RawApp, deployed: App): RawApp {
  const { imageHosts } = deployed.compose ?? {};
  const { compose, constraints = [], container } = sent;
  if (imageHosts === undefined || !compose || !container?.volumes?.some(({ persistent, named }) => persistent ?? named))
    return sent;
  return { ...sent, compose: { ...compose, imageHosts }, constraints: [...constraints, ["hostname", "LIKE", imageHosts]] };
}
