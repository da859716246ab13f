// @module-tag slow
// A machine whose only way out is an HTTP proxy. https.cluster.test.ts covers ACME.
import { once } from "node:events";
import { createServer } from "node:https";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { proxyPassword, startForwardProxy } from "../support/forward-proxy.ts";
import { openTestMachines } from "../support/machines/cluster-machines.ts";
import { listenOn } from "../support/machines/listen-on.ts";
import { need } from "../support/needs.ts";
import { startS3Server } from "../support/s3-server.ts";
import { scratchDir } from "../support/scratch.ts";
import { testCa, testPem } from "../support/test-certificates.ts";

test(
  "backups and webhooks use the proxy, and tasks and the cluster's own connections do not",
  { timeout: 600_000 },
  async (context) => {
    need(context, "netns", "zookeeper", "micromamba", "restic");
    const scratch = scratchDir("outbound");
    onTestFinished(scratch.remove);
    const s3 = await startS3Server(`${scratch.path}/s3`, { hasTls: true, name: "s3.test" });
    onTestFinished(s3.stop);
    const [pem, hooks] = [testPem(["chat.test"]), [] as unknown[]];
    const chat = createServer({ cert: pem, key: pem }, ({ url }, response) => response.end(String(hooks.push(url))));
    await once(chat.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void chat.close().closeAllConnections());
    const machines = await openTestMachines({
      directory: scratch.path,
      names: ["a"],
      env: { NODE_EXTRA_CA_CERTS: "/home/a/ca.pem" },
    });
    onTestFinished(machines.close);
    const { a } = machines.byName;
    const proxy = await startForwardProxy({ listen: (server) => listenOn(a.host, 3128, server), httpsPort: chat.address().port });
    a.write("ca.pem", testCa.certificate);
    a.write("http-proxy.env", `https_proxy=${proxy.url}\nhttp_proxy=${proxy.url}\n`);
    await a.install();
    await a.run("install -D -m 600 http-proxy.env /etc/mesolite/http-proxy.env");
    await a.setUp("init");

    const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] };
    a.write(
      "db.json",
      JSON.stringify({ id: "/db", cmd: "env | tee data/env > /tmp/env; sleep 900", cpus: 0.1, mem: 32, container }),
    );
    await a.run(`mesolite config set ${s3.settings.join(" ")} backup.ca_certificate="$(cat ca.pem)"; mesolite apply db.json`);
    await a.run("mesolite volumes backup /db");
    await eventually("the state is in the repository", () => /backup.* s3:https/.test(a.member.output()), 120_000);
    const environment = await a.run("cat /tmp/env");
    expect(environment).toContain("MESOS_SANDBOX");
    expect(environment).not.toContain(proxyPassword);
    expect(await a.run(`grep -rls ${proxyPassword} ${a.dir} || true`)).toBe("");

    await a.run("mesolite team add shop; mesolite notify add https://chat.test/hook --team shop; mesolite notify test shop-json");
    expect(hooks).toContain("/hook");
    expect([...proxy.targets]).toEqual([`s3.test:${s3.port}`, "chat.test:443"]);
  },
);
