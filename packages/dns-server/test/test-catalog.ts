import { parseRange, Random } from "@mesolite/base";
import { PortTable } from "@mesolite/host-network/vips";
import { silentLog } from "@mesolite/runtime";
import packet from "dns-packet";
import { clusterAgentOf, clusterFrameworkOf } from "../src/cluster/cluster-table.ts";
import { clusterTaskOf } from "../src/cluster/cluster-task.ts";
import { Catalog } from "../src/records/catalog.ts";
import { Responder } from "../src/responder.ts";
import { dnsSettingsOf } from "../src/settings/dns-settings.ts";
import { queryOf, summaryOf } from "./dns-client.ts";
import { agent, framework } from "./fake-master.ts";
import { flagsOf } from "./test-server.ts";

/** A catalog with its responder, without sockets. Virtual IPs get the addresses 198.18.0.1 and up. */
export function testCatalog(overrides = {}) {
  const settings = { ...dnsSettingsOf(flagsOf({ master: "10.0.1.1:5050" }), silentLog), ...overrides };
  const [vips, addresses, warnings, sets] = [new Map(), new Map(), [], []];
  const clock = { nowMs: 1_000_000 };
  const marathon = { isLoaded: true };
  const catalog = new Catalog({
    settings,
    vips: {
      mode: "nftables",
      range: parseRange("198.18.0.0/16"),
      set: async (key, service, endpointIds) => {
        sets.push(key);
        if (!addresses.has(key)) addresses.set(key, service?.fixedAddress ?? `198.18.0.${addresses.size + 1}`);
        if (endpointIds) {
          const table = new PortTable(vips.get(key).ports);
          table.replace(endpointIds, service.ports);
          vips.set(key, { ...service, ports: table.read() });
        } else if (service) vips.set(key, service);
        else vips.delete(key);
      },
      addressOf: (key) => (vips.has(key) ? addresses.get(key) : undefined),
    },
    network: overrides.network,
    onVipsDirty: () => {},
    hasServices: () => marathon.isLoaded,
    warn: (line) => warnings.push(line),
    readBridges: () => overrides.bridges ?? { subnets: [], ownAddresses: [] },
  });
  const note = (_, line) => warnings.push(line);
  const parts = {
    ...settings,
    zones: catalog.zones,
    clients: catalog.clients,
    forwarding: undefined,
    flags: 0,
    random: new Random(1),
    note,
  };
  const responder = new Responder({ ...parts, serial: () => 42, nowMs: () => clock.nowMs, ...overrides.responder });
  const flush = () => Array.from(catalog.virtualServices.flush());
  const send = (message, transport = "udp", client = "127.0.0.1") => responder.exchange(message, client, transport);
  return {
    catalog,
    settings,
    responder,
    vips,
    sets,
    warnings,
    clock,
    marathon,
    send,
    resolve: (name, type, client) => summaryOf(send(queryOf(name, type), "tcp", client)),
    response: (name, type, options) => packet.decode(send(queryOf(name, type, options), options?.transport)),
    load({ agents = [agent(1), agent(2)], recovered = [], frameworks = [framework("marathon")], tasks = [] } = {}) {
      const recoveredAgentIds = recovered.map(({ agent_info }) => agent_info.id.value);
      const state = {
        agents: agents.map(clusterAgentOf),
        recoveredAgentIds,
        frameworks: frameworks.map(clusterFrameworkOf),
        tasks: tasks.map(clusterTaskOf),
      };
      Array.from(catalog.cluster.replace(state));
      catalog.virtualServices.refreshIncomplete();
      flush();
      return this;
    },
    apply(...events) {
      for (const event of events) catalog.cluster.apply(event);
      flush();
    },
    setService({ endpoints, ...definition }, endpointIds) {
      void catalog.setService(
        definition.id,
        { ...definition, endpoints: new Map(endpoints.map((each) => [each.id, each])) },
        "marathon-id",
        endpointIds,
      );
      flush();
    },
    removeService(id) {
      void catalog.setService(id, undefined, "marathon-id");
      flush();
    },
  };
}
