import { contextTls, isContextsZooKeeper, urlsOf, userTls } from "@mesolite/client/contexts";
import { authorizationOf, useClusterTls } from "@mesolite/net";
import { type Login, splitAddresses, splitLogin, withLogin } from "../cluster/credentials.ts";
import { discoverMaster } from "../cluster/marathons-master.ts";
import { type ServerKind, useServerGroup } from "../cluster/server-group.ts";
import { type Context, loginOfContext } from "./context.ts";
import type { SelectedContext } from "./select-context.ts";
import { contextUpdater } from "./update-context.ts";

/** Applies {@link userTls} to this process. */
export function trustOnly(ca: string | undefined): void {
  useClusterTls(userTls({ ca }));
}

/**
 * Returns the context's URLs that the value of `--master` or `--marathon` names, or undefined if it names any other server. An
 * address with credentials of its own keeps them.
 */
export function matchingUrls(context: Context, kind: ServerKind, value: string): readonly string[] | undefined {
  const urls = urlsOf(context, kind);
  if (value.startsWith("zk://")) return isContextsZooKeeper(context, kind, value) ? urls : undefined;
  const matches = splitAddresses(value).map((typed) => {
    const { address, login } = splitLogin(typed.trim().replace(/\/+$/, ""));
    const match = urls.find((url) => url === address || url.replace(/^https?:\/\//, "") === address);
    return match && withLogin(match, login);
  });
  return matches.every((url) => url !== undefined) ? matches : undefined;
}

/**
 * Prepares this process for requests to a context's servers.
 * @param login overrides the context's credentials
 * @returns a function that returns the URL, with credentials, for a kind of server. It is empty if the context has no such server
 */
export function applyContext(
  selected: SelectedContext,
  login: Login | undefined,
): (kind: ServerKind, urls?: readonly string[]) => string {
  const { context } = selected;
  const onLocated = contextUpdater(selected);
  const credentials = login ?? loginOfContext(context);
  const { Authorization: authorization } = authorizationOf(new URL(withLogin(context.marathon[0] ?? "", credentials)));
  useClusterTls(contextTls(selected, authorization === undefined ? undefined : () => authorization));
  const groupOf = (kind: ServerKind, urls = urlsOf(context, kind)): string => {
    if (urls.length === 0) return "";
    const asksMarathon = kind === "master" && context.clusterId === undefined;
    const discover = asksMarathon ? () => discoverMaster(groupOf("marathon"), credentials) : undefined;
    const withLogins = urls.map((url) => withLogin(url, credentials));
    return useServerGroup({ kind, urls: withLogins, discover, onLocated, context: selected.name });
  };
  return groupOf;
}
