import { type ConnectAttempt, err, type Listener, ok } from "@mesolite/base";
import { viewOf } from "@mesolite/marathon";
import { findSources, parseDestination } from "@mesolite/marathon/connection";
import { expect, test } from "vitest";
import { machineNetwork, NetworkedApps, on } from "../../../marathon/test/networked-apps.ts";
import { checkResponse } from "../../../marathon/test/openapi-contract.ts";
import { type ProbingAgents, testConnection } from "./test-connection.ts";

/** The observations of the agents. By default, everything works. */
interface Observed {
  readonly resolves?: false;
  readonly outcome?: ConnectAttempt["outcome"];
  /** Restricts `outcome` to one address. */
  readonly at?: string;
  readonly isLinkUp?: false;
  readonly listener?: Partial<Listener>;
  readonly denyingHost?: string;
  readonly oldHost?: string;
}

async function explain({ c }: NetworkedApps, to: string, observed: Observed = {}, from = "/shop/web") {
  const { resolves = true, outcome = "connected", at, isLinkUp = true, listener, denyingHost, oldHost } = observed;
  let probes = 0;
  const agents: ProbingAgents = {
    ipOf: async () => "192.0.2.2",
    probe: async ({ host }, { name, connect = [], access = [] }) => {
      probes++;
      if (host === oldHost) return err({ reason: "oldAgent", subject: host });
      return ok({
        resolution: resolves ? { kind: "found", name, addresses: ["198.18.0.9"] } : { kind: "notFound" },
        attempts: connect.map(({ address }) => ({ outcome: (at ?? address) === address ? outcome : "connected", isLinkUp })),
        listeners: [{ address: "0.0.0.0", port: 5432, protocol: "tcp", ...listener }],
        denials: host === denyingHost ? access.map((one) => ({ to: one.to, message: "Unknown source." })) : [],
      });
    },
  };
  const { state } = c.marathon;
  const [sources, destination] = [findSources(state, c, from), parseDestination(to)];
  if (!sources.ok || !destination.ok) throw new Error("rejected");
  const result = await testConnection(
    { state, canView: viewOf(state, c), destination: destination.value, agents },
    sources.value,
  );
  const text = JSON.stringify(result);
  checkResponse({ method: "POST", target: "/v2/networks::explain", status: 200, contentType: "application/json", text });
  const failed = result.steps.find(({ step }) => step === result.failedStep);
  const summary = failed ? `${failed.step}: ${failed.text}. ${failed.fix}` : result.works ? "works" : "unconfirmed";
  return { summary, text, probes };
}

const shop = (db: object = {}, web: object = {}, apps = new NetworkedApps()) =>
  apps.run("/shop/web", 0, web).run("/shop/db", 1, db);
const [refused, silent, unresolved] = [{ outcome: "refused" }, { outcome: "silent" }, { resolves: false }] as const;
const onHost = { container: undefined, networks: undefined, cmd: "true" };
const bridged = {
  networks: [{ mode: "container/bridge" }],
  container: { docker: { image: "a" }, portMappings: [{ containerPort: 5432, hostPort: 0, clusterPort: 80 }] },
};
const clusters = {
  plain: () => shop({ networks: [on("default", { "mesolite.aliases": "postgres" })] }),
  apart: () => shop({ networks: [on("back", { "mesolite.aliases": "postgres" })] }),
  open: () => shop({}, bridged, new NetworkedApps({ ...machineNetwork, isolation: false })),
  internal: () => shop({}, { networks: [on("default", { "mesolite.internal": "true" })] }),
  stoppedTarget: () => shop({ instances: 0 }),
  stoppedSource: () => shop({}, { instances: 0 }),
  starting: () => shop({ healthChecks: [{ protocol: "COMMAND", command: { value: "false" } }] }),
  many: () => shop({ instances: 12 }),
  hostSource: () => shop({}, { ...onHost, user: "nobody" }),
  withoutNetwork: () => shop(bridged, bridged, new NetworkedApps("none")),
};

test.each<[keyof typeof clusters, string, Observed, RegExp]>([
  ["plain", "db:5432", {}, /^works/],
  ["plain", "postgers:5432", unresolved, /^name: .*Did you mean postgres\?/],
  ["plain", "/shop/dv:5432", unresolved, /^name: .*Did you mean \/shop\/db\?/],
  ["plain", "db:5432", unresolved, /^name: db belongs to a service, but does not resolve on host-0/],
  ["plain", "db:5432", { ...silent, isLinkUp: false }, /^link: .*UDP port 8444 between m0 \(192.0.2.1\) and m1 \(192.0.2.2\)/],
  ["plain", "db:5432", silent, /^network: .*does not get through to 10.32.1.2:5432/],
  ["plain", "db:5432", { ...silent, at: "198.18.0.9" }, /^network: .*does not get through to 198.18.0.9:5432/],
  ["plain", "db:5432", { ...refused, denyingHost: "host-1" }, /^network: the packet filter on host-1/],
  ["plain", "Postgres:5433", refused, /^listener: \/shop\/db listens on 5432, not on 5433/],
  ["plain", "10.32.1.2:5433", refused, /^listener: \/shop\/db listens on 5432/],
  ["plain", "tasks.db:5433", refused, /^listener: \/shop\/db listens on 5432/],
  ["plain", "/shop/db:5432", { ...refused, listener: { address: "127.0.0.1" } }, /^listener: .*only on 127.0.0.1/],
  ["plain", "db:5432/udp", { ...silent, listener: { protocol: "udp" } }, /^works/],
  ["plain", "db:5432/udp", silent, /^listener: .*listens on 5432, not on 5432\/udp/],
  ["plain", "db:5432/udp", { ...silent, oldHost: "host-1" }, /^unconfirmed/],
  ["plain", "127.0.0.1:5432", refused, /^listener: .*is local to \/shop\/web/],
  ["plain", "example.com:443", {}, /^works/],
  ["plain", "example.com:443", silent, /^link: /],
  ["plain", "example.com:53/udp", silent, /^unconfirmed/],
  ["plain", "db:5432", { oldHost: "host-0" }, /^unconfirmed/],
  ["plain", "db:5432", { oldHost: "host-1" }, /^works/],
  ["apart", "db:5432", refused, /^network: .*Add \/shop\/back to the networks of \/shop\/web/],
  ["apart", "postgres:5432", unresolved, /^network: they share no network/],
  ["open", "/shop/db:5432", {}, /^works/],
  ["open", "db:5432", unresolved, /^name: .*Connect to db.shop.mesolite.internal/],
  ["internal", "example.com:443", unresolved, /^network: .*only on internal networks/],
  ["internal", "dv:5432", unresolved, /^name: /],
  ["stoppedTarget", "db:5432", refused, /^health: \/shop\/db is scaled to 0/],
  ["stoppedSource", "db:5432", {}, /^health: \/shop\/web is scaled to 0/],
  ["starting", "db:5433", refused, /^health: .*1 starting/],
  ["starting", "db:5432", {}, /^works/],
  ["many", "db:5433", { ...refused, at: "10.32.1.3" }, /^listener: .*\(1 of 9 tested instances\)/],
  ["hostSource", "/shop/db:5432", {}, /^network: .*must run from an image/],
  ["withoutNetwork", "/shop/db:80", {}, /^works/],
  ["withoutNetwork", "/shop/db:81", refused, /^network: .*only to port 80/],
  ["withoutNetwork", "/shop/db:80", silent, /^link: host-1:31\d+ does not respond/],
])("%s cluster, %s, %j", async (name, to, observed, expected) => {
  expect((await explain(clusters[name](), to, observed)).summary).toMatch(expected);
});

test.each(["/bank/vault:1", "vault.bank.mesolite.internal:1", "10.32.1.3:1"])(
  "%s of another team looks as if it did not exist",
  async (to) => {
    const present = await explain(shop().run("/bank/vault", 1).restrictTo("ann"), to, refused);
    expect(present.summary).toMatch(/^network: /);
    expect(present.text).toBe((await explain(shop().restrictTo("ann"), to, { ...unresolved, ...silent })).text);
  },
);

test("suggests only the names that the caller may view", async () => {
  const apps = shop().run("/bank/vault", 1);
  expect((await explain(apps, "vault:1", unresolved)).text).toContain("vault.bank.mesolite.internal");
  expect((await explain(apps.restrictTo("ann"), "vault:1", unresolved)).text).not.toContain("bank");
  await expect(explain(apps, "db:1", {}, "/bank/vault")).rejects.toThrow("rejected");
});

test("calls agents only with the permission of exec", async () => {
  const apps = shop().run("/shop/admin", 0, onHost);
  expect(await explain(apps.restrictTo("vic"), "db:5432")).toMatchObject({ summary: "unconfirmed", probes: 0 });
  expect(await explain(apps.restrictTo("ann"), "db:5432")).toMatchObject({ summary: "works" });
  expect(await explain(apps, "127.0.0.1:22", {}, "/shop/admin")).toMatchObject({ summary: "unconfirmed", probes: 0 });
});

test("a deployer's host command runs as the default user, and reaches only targets that are not isolated", async () => {
  const apps = shop().run("/bank/open", 1, bridged).run("/bank/vault", 1).restrictTo("ann").run("/shop/script", 0, onHost);
  expect((await explain(apps, "/bank/open:80", {}, "/shop/script")).summary).toBe("works");
  expect((await explain(apps, "/bank/vault:80", {}, "/shop/script")).summary).toMatch(/^network: /);
});

test.each(["db", "db:0", "db:65536", "db:1/sctp", "http://db:80", "a..b:1", "1.2.3:1", "[::1]:1", `${"a".repeat(64)}:1`])(
  "rejects the target %s",
  (to) => expect(parseDestination(to).ok).toBe(false),
);
