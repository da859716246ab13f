/** The routes that every machine serves. */
import { hintSchema, type MachineReport } from "@mesolite/api";
import { hostAndPort, machinePrincipal, memberMasters } from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { ContainerNetwork } from "../components/container-network.ts";
import type { NetworkLink } from "../network/network-link.ts";
import type { LocalSettings } from "../settings/local-settings.ts";
import type { Replica } from "../store/replica.ts";
import type { MasterLink } from "../sync/master-link.ts";
import { readJsonBody, type Routes } from "./route.ts";

/** Hints need no authentication, so the work that they can cause is limited. */
const maxConcurrentHints = 8;

export interface LocalContext {
  readonly replica: Replica;
  readonly link: MasterLink;
  readonly containers: ContainerNetwork;
  readonly network: NetworkLink;
  readonly settings: LocalSettings;
  readonly isAgent: boolean;
  /** The senders whose hints are being verified. */
  readonly hinters: Set<string>;
  report(): Promise<MachineReport>;
}

export const localRoutes = {
  getMachineReport: async (_request, _caller, context) => jsonResponse(await context.report()),
  checkOwnContainers: async (_request, _caller, { containers }) => jsonResponse(await containers.check()),
  getSettingsReport(_request, { role, principal }, { settings }) {
    if (role !== "admin" && principal !== machinePrincipal(settings.identity.config.name))
      throw new ClusterError("forbidden", "Only administrators may read the flags of a machine");
    return jsonResponse(settings.report());
  },
  async getAddressUsage(_request, { role, principal }, { settings, network }) {
    if (role !== "admin" && principal !== machinePrincipal(settings.identity.config.name))
      throw new ClusterError("forbidden", "Only administrators may read the routes of a machine");
    return jsonResponse(await network.usage());
  },
  async sendHint(request, _caller, { replica, link, isAgent, hinters }) {
    const { ip, port } = await readJsonBody(request, hintSchema, 1_000);
    // Otherwise any client could make this machine connect to a third host.
    if (ip !== request.raw.socket.remoteAddress)
      throw new ClusterError("forbidden", "A hint must come from the address that it names");
    if (memberMasters(replica.view).some((master) => master.ip === ip && master.ports.cluster === port)) return { status: 204 };
    // A backup that is restored as a test has the cluster's keys. Following that master would cost the machine its newer tasks.
    if (isAgent && !link.hasLostMasters)
      throw new ClusterError("conflict", "This machine accepts a new master only after it has lost its current masters");
    if (hinters.has(ip) || hinters.size >= maxConcurrentHints)
      throw new ClusterError("tooManyRequests", "Other hints are being verified");
    hinters.add(ip);
    try {
      await link.fetchView(`https://${hostAndPort(ip, port)}`, false);
      await replica.save();
      return { status: 204 };
    } catch {
      throw new ClusterError("badRequest", "No master of this cluster responds at that address");
    } finally {
      hinters.delete(ip);
    }
  },
} satisfies Routes<LocalContext>;
