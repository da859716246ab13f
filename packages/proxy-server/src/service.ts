import { daemons } from "@mesolite/base/daemons";
import { defineService } from "@mesolite/service/define-service";
import { mesoliteVersion } from "@mesolite/service/mesolite-version";
import { proxyFlags } from "./flags.ts";

const load = () => import("./index.ts");

export const proxyService = defineService({
  name: "proxy",
  title: "Proxy",
  programs: ["mesolite-proxy"],
  get version(): string {
    return `mesolite-proxy ${mesoliteVersion()}`;
  },
  flags: proxyFlags,
  async start(flags, log, overrides) {
    const { startProxy, tuneHeap } = await load();
    tuneHeap();
    return startProxy(flags, log, [], overrides !== undefined);
  },
  reference: {
    intro:
      "`mesolite proxy` is the load balancer. It sends HTTP requests and TCP connections to the instances of Marathon's services.",
    example: "mesolite proxy --marathon=http://master1:8080,http://master2:8080 --work_dir=/var/lib/mesolite/proxy",
  },
  up: {
    defaultPort: daemons.proxy.ports.port.up,
    portFlag: "port",
    portHelp: "HTTP port of the load balancer",
    afterMaster: { preload: load },
    optional: { morePorts: { https_port: daemons.proxy.ports.https_port.up, admin_port: daemons.proxy.ports.admin_port.up } },
    env: ({ ip, port, dir, marathon }) => ({
      MESOS_IP: ip,
      MESOS_PORT: String(port),
      MESOS_MARATHON: marathon,
      MESOS_WORK_DIR: dir,
    }),
  },
  security: {
    authenticationFlags: {},
    openPort: {
      flag: "admin_port",
      path: "/metrics",
      risk: "list all routes with their instances",
      remedy: "--admin_ip=127.0.0.1",
    },
    tlsSetting: "LIBPROCESS_SSL_ENABLED",
    exampleCommand: "mesolite proxy --marathon=https://HOST:8443 …",
  },
});
