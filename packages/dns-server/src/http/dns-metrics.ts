import type { CatalogUpdater } from "../catalog-updater.ts";
import type { Forwarder } from "../forwarding/forwarder.ts";
import { rcodes } from "../protocol/read-query.ts";
import type { Responder } from "../responder.ts";
import type { DnsListeners } from "../transport/dns-listeners.ts";

export type DnsMetrics = Readonly<Record<"counter" | "gauge", Readonly<Record<string, number>>>>;

/** Returns the current value of each Prometheus series. docs/reference/dns-records.md describes them. */
export function dnsMetrics(
  updater: CatalogUpdater,
  responder: Responder,
  listeners: DnsListeners,
  forwarder: Forwarder | undefined,
): DnsMetrics {
  const { master, marathon, catalog } = updater;
  const { counts, responses } = responder;
  const byRcode = (["noError", "nxDomain", "servFail", "refused", "formErr", "notImp"] as const).map(
    (name) => [`dns_responses_${name.toLowerCase()}_total`, responses[rcodes[name]] ?? 0] as const,
  );
  return {
    counter: {
      dns_queries_total: counts.queries,
      ...Object.fromEntries(byRcode),
      dns_responses_truncated_total: counts.truncated,
      dns_ignored_messages_total: counts.ignored,
      dns_forwarded_total: counts.forwarded,
      dns_cache_hits_total: forwarder?.cacheHits ?? 0,
      dns_forward_over_limit_total: forwarder?.counts.overLimit ?? 0,
      dns_resolver_failures_total: forwarder?.counts.resolverFailures ?? 0,
      dns_master_subscriptions_total: master?.subscriptions ?? 0,
    },
    gauge: {
      dns_forward_pending: forwarder?.counts.pending ?? 0,
      dns_cache_entries: forwarder?.cache.size ?? 0,
      dns_tcp_connections: listeners.tcpConnections,
      dns_agents: catalog.cluster.agents.size,
      dns_tasks: catalog.cluster.taskCount,
      dns_services: marathon?.services.size ?? 0,
      dns_master_connected: Number(master?.isConnected ?? false),
      dns_master_last_contact_timestamp_seconds: (master?.lastContactMs ?? 0) / 1_000,
      dns_marathon_connected: Number(marathon?.isConnected ?? false),
      dns_marathon_last_contact_timestamp_seconds: (marathon?.lastContactMs ?? 0) / 1_000,
    },
  };
}
