import { err, ok } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import type { Reloading } from "../auth/reloading.ts";
import { type FileFlags, reloadingFlag } from "../flags/reloading-flag.ts";
import { backendFor } from "./backends.ts";

/**
 * Follows the file of a flag such as `--zk=file://PATH`. Only the servers may change: with another path or user, a daemon would
 * switch to another cluster's data. With `--zk_digests_file`, the password may change too.
 * @param first the valid address with which the daemon started
 */
export function reloadingAddress<Name extends string>(
  flags: FileFlags<Name> & { readonly zk_digests_file?: string | undefined },
  name: NoInfer<Name>,
  first: string,
  log: Log,
): Reloading<string> | undefined {
  const backend = backendFor(first);
  const parse = (text: string) => {
    // The parser's error could quote a password, for example if the file is truncated before the @.
    if (!backend.parseAddress(text).ok) return err(`expected a URL such as ${backend.scheme}://host1:2181,host2:2181/mesos`);
    if (backend.differsOnlyInServers(first, text, flags.zk_digests_file !== undefined)) return ok(text);
    return err("only the servers can change while the daemon runs; restart it to change the path or the credentials");
  };
  return reloadingFlag(flags, name, parse, log);
}
