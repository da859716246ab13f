/** Finds the exposed ports that the proxies cannot reach. A health check runs inside its container, so it passes regardless. */
import { posix } from "node:path";
import { listenersOf, type ServiceStatus } from "@mesolite/api";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { cleanText, writeErr } from "../terminal/print.ts";

/** Marathon runs four tests for each caller, who may have a second command. */
const maxConcurrent = 2;
/** No further test starts after this time. */
const budgetMs = 10_000;

interface ClosedPorts {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** The projects that have the errors. */
  readonly broken: ReadonlySet<string>;
}

/** @param services those of Compose projects @throws CommandError if a route cannot work */
export async function requireOpenPorts(marathon: string, services: readonly ServiceStatus[]): Promise<void> {
  const { errors, warnings, broken } = await closedPorts(marathon, services);
  for (const warning of warnings) writeErr(`Warning: ${warning}\n`);
  if (errors.length === 0) return;
  const rollbacks = [...broken].map((id) => `"mesolite rollback ${id}"`).join(" and ");
  const remedy = `The release is deployed, but its route serves no requests. Apply a fix, or run ${rollbacks}.`;
  throw new CommandError([...errors, remedy].join("\n"));
}

/** A service may still be starting, so only a route to a port on loopback is an error. Some databases first listen there. */
export async function closedPorts(marathon: string, services: readonly ServiceStatus[]): Promise<ClosedPorts> {
  const pending = services.flatMap((service) => {
    const { id, ports, routes, endpoints } = service;
    const serving = endpoints.find(({ state }) => state === "serving");
    const exposed = new Set([...routes, ...listenersOf(service)].map(({ portIndex }) => portIndex));
    return [...exposed].flatMap((index) => {
      const port = ports[index]?.protocols.includes("tcp") ? serving?.ports[index]?.containerPort : undefined;
      return port === undefined ? [] : { id, port, isRouted: routes.some(({ portIndex }) => portIndex === index) };
    });
  });
  const [errors, warnings]: [string[], string[]] = [[], []];
  const broken = new Set<string>();
  const [client, endMs] = [marathonAt(marathon), performance.now() + budgetMs];
  while (pending.length > 0 && performance.now() < endMs) {
    const tests = pending.splice(0, maxConcurrent).map(async ({ id, port, isRouted }) => {
      const explanation = await bestEffort(client.networks.explain({ from: id, to: `${id}:${port}` }));
      return { id, isRouted, finding: explanation?.steps.find(({ step }) => step === "listener") };
    });
    for (const { id, isRouted, finding } of await Promise.all(tests)) {
      const isOnLoopback = finding?.code === "wrongInterface";
      if (isOnLoopback && isRouted) broken.add(posix.dirname(id));
      if (isOnLoopback || (finding?.code === "notListening" && finding.ports.length > 0))
        (isOnLoopback && isRouted ? errors : warnings).push(cleanText(`${finding.text}. ${finding.fix}`));
    }
  }
  return { errors, warnings, broken };
}
