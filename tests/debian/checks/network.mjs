import { doesNotMatch, equal, match, throws } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { eventually, run } from "../machine.mjs";
import { addAddress, disableClassicUnits, ip, slowFlags } from "../managed.mjs";

const sh = (script) => run("sh", "-ec", script).trim();
const server = String.raw`socket S, 2, 1, 0; bind S, pack("Snx12", 2, 8080); listen S, 9;
  while (accept C, S) { sysread C, my $request, 4096; print C "HTTP/1.0 200 OK\r\n\r\nhello"; close C }`;
const appOf = (id, fields) => ({
  id,
  args: ["perl", "-e", server],
  cpus: 0.1,
  mem: 64,
  networks: [{ mode: "container", name: "backend" }],
  container: { type: "DOCKER", docker: { image: "perl:debian" }, portMappings: [{ containerPort: 8080 }] },
  ...fields,
});

/** An agent machine without Docker, in a namespace at the other end of the virtual network card. */
function joinSecondMachine(t, token) {
  sh(`ip netns add second; ip link set lan1 netns second; ip -n second address add 192.0.2.11/24 dev lan1
    ip -n second link set lan1 up; ip -n second link set lo up
    systemd-run --unit=second -p NetworkNamespacePath=/run/netns/second -p TemporaryFileSystem=/run \\
      mesolite join ${token} --foreground --ip 192.0.2.11 --name second --dir /var/tmp/second`);
  t.after(() =>
    console.log(sh("systemctl stop second; ip netns delete second; journalctl -n 30 -u second; rm -r /var/tmp/second")),
  );
}

void test("with the kernel's WireGuard, another machine's proxy reaches a container, and another group does not", async (t) => {
  addAddress(t);
  disableClassicUnits(t);
  sh(`systemctl start docker; programs="/usr/bin/perl /usr/bin/bash /usr/bin/cat /usr/bin/timeout"
    tar -chP $programs $(ldd $programs | grep -o ' /[^ ]*\\|/lib64/[^ ]*' | sort -u) | docker import - perl:debian`);
  t.after(() => sh("systemctl stop docker docker.socket containerd"));
  const output = run("mesolite", "init", "--ip", ip, "--", ...slowFlags);
  joinSecondMachine(t, [...output.matchAll(/sudo mesolite join (\S+)/g)][1][1]);

  const here = { constraints: [["hostname", "IS", ip]] };
  const apps = [
    appOf("/shop/web", { ...here, expose: { host: "192.0.2.11" } }),
    appOf("/shop/client", here),
    appOf("/rival/client", here),
  ];
  writeFileSync("/tmp/apps.json", JSON.stringify(apps));
  await eventually("the apps are deployed", () => run("mesolite", "apply", "/tmp/apps.json"));
  const served = async () => (await (await fetch("http://192.0.2.11")).text()) === "hello" || undefined;
  await eventually("the second machine's proxy returns the response", served);
  match(sh("ip -details link show type wireguard"), /mesolite/);

  const request = "exec 3<> /dev/tcp/web.shop.mesolite.internal/8080 && echo >&3 && cat <&3";
  const askFrom = (app) => run("mesolite", "exec", app, "--", "timeout", "20", "bash", "-c", request);
  match(askFrom("/shop/client"), /hello/);
  throws(() => askFrom("/rival/client"), /connect:/);

  sh("systemctl stop mesolite mesolite@dns mesolite@agent");
  equal(await served(), true);
  sh("mesolite leave --force --yes");
  doesNotMatch(sh("ip link; nft list tables; iptables -S; docker network ls"), /mesolite/);
});
