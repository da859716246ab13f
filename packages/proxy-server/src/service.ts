import { defineService } from "@mesolite/service/define-service";
import { proxyFlags } from "./flags.ts";

export const proxyService = defineService({
  name: "proxy",
  title: "Proxy",
  programs: ["mesolite-proxy"],
  version: "mesolite-proxy 0.1.0",
  flags: proxyFlags,
  start: async (flags, log) => (await import("./index.ts")).startProxy(flags, log),
  reference: {
    intro:
      "`mesolite proxy` is the load balancer. It sends HTTP requests and TCP connections to the instances of Marathon's services.",
    example: "mesolite proxy --marathon=http://master1:8080,http://master2:8080 --work_dir=/var/lib/mesolite/proxy",
  },
  up: {
    defaultPort: 8000,
    portFlag: "port",
    portHelp: "HTTP port of the load balancer",
    env: ({ ip, port, dir }) => ({
      MESOS_IP: ip,
      MESOS_PORT: String(port),
      MESOS_HTTPS_PORT: "8443",
      // The default, 9090, is also the port of Prometheus, which a developer may want to run on the same machine.
      MESOS_ADMIN_PORT: "8404",
      MESOS_PORT_FALLBACK: "true",
      MESOS_WORK_DIR: dir,
    }),
  },
  security: {
    authenticationFlags: {},
    tlsSetting: "LIBPROCESS_SSL_ENABLED",
    exampleCommand: "mesolite proxy --marathon=https://HOST:8443 …",
  },
});
