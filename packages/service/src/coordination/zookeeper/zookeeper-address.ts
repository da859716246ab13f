import { parseZooKeeperAddress } from "@mesolite/zookeeper";
import { StartError } from "../../lifecycle/daemon.ts";

/** Checks a `zk://` address of a flag. @returns it @throws StartError naming the flag */
export function zookeeperAddress(program: string, flag: string, text: string, exitStatus = 1): string {
  const address = parseZooKeeperAddress(text);
  if (!address.ok) throw new StartError(`${program}: --${flag}: ${address.error}`, exitStatus);
  if (address.value.path === "/") throw new StartError(`${program}: --${flag}=${problem(text)}`, exitStatus);
  return text;
}

/** For people: `zk://…@host:2181/mesos`. */
export function withoutCredentials(address: string): string {
  return address.replace(/\/\/.*@/, "//…@");
}

/** Without zk:// it is rather a master's own address, as /etc/mesos/zk has it on agents. The credentials are left out. */
function problem(text: string): string {
  const example = "zk://host1:2181,host2:2181/mesos";
  if (text.startsWith("zk://")) return `${withoutCredentials(text)}: expected a path after the servers, as in ${example}`;
  return `${text.replace(/.*@/, "…@")}: expected ZooKeeper's address, as in ${example}; without ZooKeeper, leave it out (and /etc/mesos/zk)`;
}

/** The first server's host: the route to it decides which of several addresses a daemon tells others. */
export function firstServer(address: string): string | undefined {
  const parsed = parseZooKeeperAddress(address);
  return parsed.ok ? parsed.value.servers[0]?.host : undefined;
}
