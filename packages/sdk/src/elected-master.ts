import { readFileSync } from "node:fs";
import type { LeaderWatch } from "@mesolite/net";

/** Watches the leading master of a `zk://` address. The ZooKeeper client is loaded on demand. */
export function electedMaster(address: string): LeaderWatch {
  if (!/^zk:\/\/[^/]+\/./.test(address))
    throw new TypeError(
      `${address.replace(/\/\/.*@/, "//…@")}: expected a path after the servers, as in zk://host1:2181,host2:2181/mesos`,
    );
  return {
    async watchLeader(onChange) {
      const { ZkMembership, ZkSessions } = await import("@mesolite/coordination");
      const caFile = process.env["MESOS_ZK_SSL_CA_FILE"]?.replace(/^file:\/\//, "");
      const ca = caFile ? readFileSync(caFile) : undefined;
      const sessions = new ZkSessions({
        address,
        security: ca && { tls: () => ({ ca }) },
        log: (line) => void process.stderr.write(`${line}\n`),
      });
      const watch = await new ZkMembership({ sessions }).watchLeader(onChange);
      return {
        stop() {
          watch.stop();
          void sessions.close();
        },
      };
    },
  };
}
