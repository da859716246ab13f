import { writeFileSync } from "node:fs";
import { silentLog } from "@mesolite/runtime";
import { expect, it } from "vitest";
import { flagsOf, tempDir } from "../../test/test-server.ts";
import { dnsSettingsOf } from "./dns-settings.ts";

function settingsOf(flags, file) {
  const config = file === undefined ? undefined : `${tempDir()}/config.json`;
  if (config) writeFileSync(config, typeof file === "string" ? file : JSON.stringify({ masters: ["m1"], ...file }));
  return dnsSettingsOf(flagsOf({ config, ...flags }), silentLog);
}

it("listens on loopback and has no resolver of its own by default", () => {
  expect(settingsOf({ master: "m1,m2:5051" })).toMatchObject({
    ips: ["127.0.0.1"],
    http: { ip: "127.0.0.1", port: 8123 },
    forwarding: { resolvers: undefined, resolvConf: "/etc/resolv.conf" },
    masters: { urls: ["http://m1:5050", "http://m2:5051"] },
  });
});

it("takes the defaults of mesos-dns with a file, and lets flags override the file", () => {
  const file = { zk: "zk://user:secret@z1:2181,10.0.0.9/mesos", port: 8053, ttl: 5, MesosHTTPSOn: true, CACertFile: "/ca.pem" };
  const settings = settingsOf({ ttl: 60 }, file);
  expect(settings).toMatchObject({
    ips: ["0.0.0.0"],
    port: 8053,
    ttlSeconds: 60,
    forwarding: { resolvers: undefined, timeoutMs: 5_000 },
    masters: { urls: ["https://m1:5050"], zookeeper: { address: file.zk } },
    zookeeperHosts: ["z1", "10.0.0.9"],
    tlsEnvironment: { LIBPROCESS_SSL_CA_FILE: "/ca.pem" },
  });
  expect(JSON.stringify(settings.effective)).not.toContain("secret");
});

it.each([
  [{}, undefined, "--master is required"],
  [{ master: "m1:99999" }, undefined, "--master=m1:99999: expected host:port"],
  [{ master: "zk://z1" }, undefined, "expected a path after the servers"],
  [{ ip: "localhost" }, {}, "--ip=localhost: expected an IP address"],
  [{ resolvers: "dns.example" }, {}, "--resolvers=dns.example: expected IP or IP:PORT"],
  [{ forward_clients: "10.0.0.0/33" }, {}, "expected a CIDR range"],
  [{ domain: "a..b" }, {}, "--domain=a..b: expected a domain name"],
  [{ domain: "mesolite.internal" }, {}, "reserved for services"],
  [{}, "{", "not valid JSON"],
  [{}, "[]", "expected a JSON object"],
  [{}, { ttl: "60" }, "ttl: expected a whole number"],
  [{}, { IPSources: ["rkt"] }, "IPSources=rkt: expected netinfo or"],
  [{}, { dnson: false, httpon: false }, "at least one of them"],
  [{}, { mesosAuthentication: "iam" }, "mesosAuthentication=iam: expected basic"],
  [{}, { zoneResolvers: { mesos: ["10.0.0.1"] } }, "other than the server's own"],
])("rejects the flags %j with the file %j", (flags, file, message) => {
  expect(() => settingsOf(flags, file)).toThrow(message);
});
