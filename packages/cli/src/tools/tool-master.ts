/** Contexts and address lists for `mesos-ps`, `mesos-execute` and the other commands from Apache Mesos. */
import { clusterUrl, displayUrl, type MasterLocator } from "@mesolite/net";
import { type Login, loginFromEnvironment, splitAddresses, withLogin } from "../cluster/credentials.ts";
import { serverGroupOf, useServerGroup } from "../cluster/server-group.ts";
import { applyContext, matchingUrls } from "../contexts/apply-context.ts";
import { selectContextOrNone } from "../contexts/select-context.ts";

/** The value of `--master` if the user gave none and there is a context. */
export const fromContext = "(context)";

/**
 * Returns the URL of a server group, with credentials, if `master` is a list, belongs to the context in use, or is absent while
 * there is a context. Otherwise returns undefined.
 * @throws CommandError
 */
export function masterGroup(master: string | undefined, login: Login | undefined = loginFromEnvironment()): string | undefined {
  const selected = selectContextOrNone({ context: process.env["MESOLITE_CONTEXT"] }, master !== undefined);
  const urls = selected && (master === undefined ? selected.context.master : matchingUrls(selected.context, "master", master));
  if (selected && urls?.length) {
    // One master of the context stands for all of them, so that a scheduler survives the loss of that master.
    const hasOwnLogin = urls.some((url) => url !== displayUrl(url));
    return applyContext(selected, login)("master", hasOwnLogin ? urls : [...new Set([...urls, ...selected.context.master])]);
  }
  const addresses = master === undefined || /^\s*(zk|file):/.test(master) ? [] : splitAddresses(master);
  if (addresses.length < 2) return undefined;
  return useServerGroup({
    kind: "master",
    urls: addresses.map((each) => withLogin(clusterUrl(each.replace(/\/+$/, "")), login)),
  });
}

/** Returns the URL of the leader, with credentials. @param group a result of `masterGroup` */
export async function leaderOf(group: string): Promise<string> {
  return (await serverGroupOf("master", group)?.locate()) ?? group;
}

const pollIntervalMs = 2_000;

/** Follows the leader for a scheduler. @param group a result of `masterGroup` */
export function followLeader(group: string): MasterLocator {
  let url: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const poll = async (onChange: () => void): Promise<void> => {
    const leader = displayUrl(await leaderOf(group));
    if (isStopped) return;
    timer = setTimeout(() => void poll(onChange), pollIntervalMs);
    if (leader === url) return;
    url = leader;
    onChange();
  };
  const stop = (): void => {
    isStopped = true;
    clearTimeout(timer);
  };
  return { current: () => url, start: poll, stop };
}
