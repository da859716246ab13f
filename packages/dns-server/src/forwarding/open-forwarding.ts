import type { Log } from "@mesolite/runtime";
import type { Forwarding } from "../responder.ts";
import type { ForwardingSettings } from "../settings/dns-settings.ts";
import { listInterfaces } from "../transport/configured-listeners.ts";
import { clientPolicy } from "./client-policy.ts";
import { Forwarder, type Resolver } from "./forwarder.ts";
import { SystemResolvers } from "./resolvers.ts";

export interface ForwardingParts {
  readonly isClusterMachine: (address: string) => boolean;
  readonly isOwnListener: (address: string, port: number) => boolean;
  readonly note: (peer: string, message: string) => void;
  readonly log: Log;
}

export interface OpenForwarding extends Forwarding {
  readonly forwarder: Forwarder;
  /** Reads the machine's resolvers again, and logs a change. */
  refresh(): Promise<void>;
}

export function openForwarding(
  settings: ForwardingSettings,
  { isClusterMachine, isOwnListener, note, log }: ForwardingParts,
): OpenForwarding {
  const system = settings.resolvers ? undefined : new SystemResolvers(settings.resolvConf);
  // Linux delivers packets for 0.0.0.0 to 127.0.0.1.
  const withoutSelf = (resolvers: readonly Resolver[]): Resolver[] =>
    resolvers.filter(({ address, port }) => !isOwnListener(address === "0.0.0.0" ? "127.0.0.1" : address, port));
  const defaultResolvers = (): Resolver[] => withoutSelf(settings.resolvers ?? system?.current ?? []);
  let logged: string | undefined;
  return {
    forwarder: new Forwarder({ timeoutMs: settings.timeoutMs, note }),
    zoneResolvers: new Map([...settings.zoneResolvers].map(([domain, resolvers]) => [domain, () => withoutSelf(resolvers)])),
    defaultResolvers,
    allowsClient: clientPolicy({
      ranges: settings.clientRanges,
      isClusterMachine,
      interfaces: listInterfaces,
      nowMs: () => performance.now(),
    }),
    async refresh() {
      await system?.refresh();
      const text = defaultResolvers()
        .map(({ address, port }) => `${address}:${port}`)
        .join(", ");
      if (text === logged) return;
      logged = text;
      const source = system ? settings.resolvConf : "the list of resolvers";
      if (text === "")
        log.warn(`Queries for other domains are refused: ${source} has no name server other than this one. Set --resolvers`);
      else log.info(`Forwarding queries for other domains to ${text}`);
    },
  };
}
