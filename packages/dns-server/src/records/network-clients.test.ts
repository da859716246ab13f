import packet from "dns-packet";
import { describe, expect, it, vi } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { queryOf } from "../../test/dns-client.ts";
import { testCatalog } from "../../test/test-catalog.ts";

const [client, domain] = ["10.64.0.9", "shop.mesolite.internal"];
const member = (number, fields = {}) =>
  fakeEndpoint(`e${number}`, 0, {
    agentId: "c-S2",
    ipAddress: `10.64.1.${number}`,
    networks: ["/shop/default"],
    ports: [],
    number,
    ...fields,
  });

/** The client is a container in /shop. Forwarding is off, so a query that would be forwarded gets REFUSED. */
function cluster(leaseFields = {}, responder = {}) {
  const lease = {
    address: client,
    endpointId: "e9",
    networks: ["/shop/default", "/infra/shared"],
    searchDomain: domain,
    ...leaseFields,
  };
  const network = {
    current: { range: "10.64.0.0/12", isolation: true },
    leaseAt: (address) => (address === client ? lease : undefined),
  };
  const dns = testCatalog({ network, responder }).load();
  /** Returns the service's virtual IP as an answer. */
  const add = (id, { on = "/shop/default", aliases = [], changed, ...fields } = {}) => {
    const service = fakeService(id, {
      ports: [],
      networks: [{ id: on, aliases: [id.split("/").at(-1), ...aliases] }],
      ...fields,
    });
    dns.setService(service, changed);
    return [dns.catalog.virtualServices.addressOf(service.dnsName)];
  };
  const backends = (key = `db.${domain}`) =>
    dns.vips
      .get(key)
      .ports.flatMap(({ protocol, backends: list }) =>
        list.map(({ address, port, weight, rank }) => `${protocol} ${address}:${port}*${weight}${rank ? " fallback" : ""}`),
      );
  return { dns, network, add, backends, ask: (name, type) => dns.resolve(name, type, client) };
}

describe("the names of replicas", () => {
  const replica = (number, fields = {}) => member(number, { names: [`shop-my-db-${number}`, `host${number}`], ...fields });

  it("lead to one replica in any state, and only on its networks", () => {
    const { dns, add, ask } = cluster();
    const fields = { aliases: ["shop-my_db-1"], replicaAlias: "shop-my_db-1" };
    add("/shop/my-db", {
      ...fields,
      endpoints: [replica(1), replica(2, { state: "unhealthy" }), replica(3, { networks: ["/shop/back"] })],
    });
    const names = ["shop-my_db-1", `host1.${domain}`, "shop-my-db-2", "host2.shop_default", "host3", `host3.${domain}`];
    expect(names.flatMap((name) => ask(name))).toEqual([
      "10.64.1.1",
      "10.64.1.1",
      "10.64.1.2",
      "10.64.1.2",
      "REFUSED",
      "NXDOMAIN",
    ]);
    expect(dns.resolve(`host1.${domain}`)).toBe("NXDOMAIN");
    add("/shop/my-db", { ...fields, endpoints: [replica(2)] });
    expect([ask("shop-my_db-1"), ask("host1")]).toEqual(["REFUSED", "REFUSED"]);
  });

  it.each([
    ["serving", "starting", "10.64.1.1"],
    ["draining", "starting", "10.64.1.2"],
    ["draining", "serving", "10.64.1.2"],
  ])("choose between an instance that is %s and a successor that is %s", (old, next, address) => {
    const { add, ask } = cluster();
    add("/shop/db", { endpoints: [replica(1, { state: old }), replica(2, { state: next, names: ["host1"] })] });
    expect(ask("host1")).toEqual([address]);
  });

  it("cannot be taken over by another group", () => {
    const { add, ask } = cluster();
    add("/shop/db", { endpoints: [replica(1)] });
    add("/infra/x", {
      on: "/infra/shared",
      aliases: ["host1"],
      endpoints: [replica(2, { names: ["host1"], networks: ["/infra/shared"] })],
    });
    expect(ask("host1")).toEqual(["10.64.1.1"]);
  });
});

it("resolves SERVICE.NETWORK on that network only, and lets no other group redefine a public name with it", () => {
  const { add, ask } = cluster();
  const [db, api] = [add("/shop/db"), add("/infra/api", { on: "/infra/shared" })];
  const names = ["db.shop_default", "db.default", "api.infra_shared", `api.shared.${domain}`, "api.shared", "db.infra_shared"];
  expect(names.map((name) => ask(name))).toEqual([db, db, api, api, "REFUSED", "REFUSED"]);
});

describe("short names", () => {
  it.each(["db", "My_DB", "db.example.com", "zk"])("resolves %s with and without the search domain", (alias) => {
    const { add, ask } = cluster();
    const vip = add("/shop/db", { aliases: [alias] });
    expect([ask(alias), ask(`${alias}.${domain}`), ask(alias, "AAAA")]).toEqual([vip, vip, []]);
  });

  it("keeps an alias from other clients, and forgets a removed one", () => {
    const { dns, add, ask } = cluster();
    const vip = add("/shop/db", { aliases: ["sql"] });
    expect([ask("sql"), dns.resolve("sql"), dns.resolve(`sql.${domain}`)]).toEqual([vip, "REFUSED", "NXDOMAIN"]);
    add("/shop/db");
    expect(ask("sql")).toBe("REFUSED");
  });

  it("gives a shared alias to the services that have instances", () => {
    const { add, ask } = cluster();
    const vips = [1, 2].flatMap((number) => add(`/shop/v${number}`, { aliases: ["api"], endpoints: [member(number)] }));
    add("/shop/stopped", { aliases: ["api"] });
    expect(ask("api")).toEqual(vips);
  });

  it("prefers the client's group, then the network's, and does not choose between others", () => {
    const { dns, add, ask } = cluster();
    const on = "/infra/shared";
    expect(add("/blog/db", { on })).toEqual(ask("db"));
    add("/wiki/db", { on });
    expect(ask(`db.${domain}`)).toBe("NXDOMAIN");
    expect(add("/infra/db", { on })).toEqual(ask("db"));
    dns.setService(fakeService("/shop/db", { endpoints: [fakeEndpoint("host", 31000, { agentId: "c-S1" })] }));
    expect([ask("db"), ask(`db.${domain}`)]).toEqual([["10.0.0.1"], ["10.0.0.1"]]);
  });

  it("does not let another group redefine public or full names", () => {
    const { add, ask } = cluster();
    const vip = add("/shop/db");
    add("/infra/x", { on: "/infra/shared", aliases: ["example.com", "com", `db.${domain}`], endpoints: [member(1)] });
    const names = ["example.com", `example.com.${domain}`, "tasks.com", `db.${domain}`];
    expect(names.map((name) => ask(name))).toEqual(["REFUSED", "NXDOMAIN", "REFUSED", vip]);
  });

  it("hides a service on another network only under isolation", () => {
    const { network, add, ask } = cluster();
    const vip = add("/shop/db", { on: "/shop/back" });
    expect([ask("db"), ask(`db.${domain}`), ask(`tasks.db.${domain}`)]).toEqual(["REFUSED", "NXDOMAIN", "NXDOMAIN"]);
    network.current.isolation = false;
    expect(ask("db")).toEqual(vip);
  });

  it("finds instances before they are healthy", () => {
    const { add, ask } = cluster();
    const launching = member(3, { state: "starting", ipAddress: undefined, networks: undefined });
    add("/shop/db", { endpoints: [member(1, { state: "starting" }), member(2, { state: "draining" }), launching] });
    expect([ask("tasks.db"), ask("1.db"), ask(`3.db.${domain}`)]).toEqual([["10.64.1.1"], ["10.64.1.1"], "NXDOMAIN"]);
    add("/shop/db", { endpoints: [member(1, { state: "starting" }), member(2)] });
    expect(ask("tasks.db")).toEqual(["10.64.1.2"]);
  });

  it("gives a member its own address first, before Marathon knows it", () => {
    const { dns, add, ask } = cluster();
    const self = member(9, { state: "starting", ipAddress: undefined, networks: undefined });
    add("/shop/db", { endpoints: [member(1), member(2, { state: "starting" }), self] });
    for (let round = 0; round < 8; round++)
      expect(packet.decode(dns.send(queryOf("db"), "udp", client)).answers.map(({ data }) => data)).toEqual([
        client,
        "10.64.1.1",
      ]);
    expect([ask("9.db"), ask("tasks.db")]).toEqual([[client], [client, "10.64.1.1", "10.64.1.2"]]);
    expect(dns.resolve(`tasks.db.${domain}`)).toEqual(["10.64.1.1"]);
  });

  it("gives a member the virtual IP if a cluster port differs from its container port", () => {
    const { add, ask } = cluster();
    const ports = [{ protocols: ["tcp"], vips: [{ port: 80 }] }];
    expect(add("/shop/db", { ports, endpoints: [member(9, { ports: [{ containerPort: 8080 }] })] })).toEqual(ask("db"));
  });

  it.each([true, false])("leaves outside names to a client's own name servers: %s", async (hasOwnNameServers) => {
    const forward = vi.fn(async () => undefined);
    const forwarding = { forwarder: { forward }, zoneResolvers: new Map(), defaultResolvers: () => [{}] };
    const { dns, add, ask } = cluster({ hasOwnNameServers }, { forwarding });
    const vip = add("/shop/db");
    expect(ask("db")).toEqual(vip);
    const response = await dns.responder.localExchange(queryOf("example.com"), client, "udp");
    expect([packet.decode(response).rcode, forward.mock.calls.length]).toEqual(
      hasOwnNameServers ? ["REFUSED", 0] : ["SERVFAIL", 1],
    );
  });

  it("forwards nothing for an internal client", () => {
    const { add, ask } = cluster({ isInternal: true });
    const vip = add("/shop/db");
    expect([ask("db"), ask("example.com")]).toEqual([vip, "NXDOMAIN"]);
  });
});

it("answers reverse queries itself, also while it is catching up", () => {
  const { dns, add, ask } = cluster({}, { isCatchingUp: () => true });
  add("/shop/db", { endpoints: [member(1)] });
  const reverse = (labels) => ask(`${labels}.in-addr.arpa`, "PTR");
  expect(ask(reverse("1.1.64.10")[0])).toEqual(["10.64.1.1"]);
  dns.removeService("/shop/db");
  expect(["1.1.64.10", "1.0.18.198", "1.2.0.192"].map(reverse)).toEqual(["NXDOMAIN", "NXDOMAIN", "REFUSED"]);
});

describe("the virtual IP for all ports", () => {
  it("keeps its address while a service moves from host ports to the network", () => {
    const { add, backends } = cluster();
    const ports = [{ protocols: ["tcp"], vips: [{ port: 80 }] }];
    const old = member(1, { ipAddress: "172.17.0.2", networks: undefined, ports: [{ hostPort: 31000, containerPort: 80 }] });
    const fresh = member(2, { ports: [{ containerPort: 80 }] });
    const vip = add("/shop/db", { ports, networks: undefined, endpoints: [old] });
    add("/shop/db", { ports, endpoints: [old, { ...fresh, state: "starting" }] });
    expect(backends()).toEqual(["all 10.64.1.2:0*1 fallback", "tcp 10.0.0.2:31000*1", "tcp 10.64.1.2:80*1 fallback"]);
    expect(add("/shop/db", { ports, endpoints: [old, fresh], changed: ["e2"] })).toEqual(vip);
    expect(backends()).toEqual(["all 10.64.1.2:0*1", "tcp 10.0.0.2:31000*1", "tcp 10.64.1.2:80*1"]);
    add("/shop/db", { ports, endpoints: [{ ...fresh, state: "draining" }], changed: ["e1", "e2"] });
    expect(backends()).toEqual(["all 10.64.1.2:0*0", "tcp 10.64.1.2:80*0"]);
  });

  it("is not the answer for a service on a Docker network, even between two instances", () => {
    const { dns, add } = cluster();
    add("/shop/db", { endpoints: [member(1, { ipAddress: "10.9.0.2", networks: undefined })] });
    expect(dns.resolve(`db.${domain}`)).toEqual(["10.9.0.2"]);
    add("/shop/db", { changed: ["e1"] });
    expect(dns.resolve(`db.${domain}`)).toEqual([]);
  });

  it("appears when the machine gets the network", () => {
    const { dns, network, add, backends } = cluster();
    const { current } = network;
    network.current = undefined;
    dns.catalog.refreshMachine();
    expect(add("/shop/db", { endpoints: [member(1)] })).toEqual([undefined]);
    network.current = current;
    dns.catalog.refreshMachine();
    expect(backends()).toEqual(["all 10.64.1.1:0*1"]);
  });
});
