/** Finds the addresses, the CA and the credentials of a cluster by the same rules as the CLI. */
import {
  chooseContext,
  type Context,
  ContextError,
  contextTls,
  isContextsZooKeeper,
  localContext,
  type SelectedContext,
  urlsOf,
} from "@mesolite/client/contexts";
import { basicAuthorization } from "@mesolite/http-api";
import type { Tls } from "@mesolite/net";

export type ServerKind = "master" | "marathon";

interface Login {
  readonly credential?: { readonly principal: string; readonly secret: string } | undefined;
  readonly token?: string | (() => string) | undefined;
}

export interface ClusterAccess {
  readonly addresses: readonly string[];
  readonly login: Login;
  /** Present if the addresses are those of a context. */
  readonly context?: {
    readonly name: string;
    readonly tls: Tls;
    /** Rereads the addresses, which the CLI and the member daemon update when masters join or leave. */
    readonly latestUrls: () => readonly string[];
  };
}

/**
 * An address of another cluster disables the context, so that its credentials never go there.
 * @param given the program's own address, which takes precedence over MESOLITE_MASTER or MESOLITE_MARATHON
 * @throws ContextError if the context is needed and cannot be read
 */
export function clusterAccess(
  kind: ServerKind,
  given: string | readonly string[] | undefined,
  options: Login & { readonly context?: string | undefined },
): ClusterAccess {
  const named = given ?? (process.env[`MESOLITE_${kind.toUpperCase()}`] || undefined);
  const addresses = typeof named === "string" ? splitAddresses(named) : named;
  const name = options.context ?? process.env["MESOLITE_CONTEXT"];
  const selected = addresses === undefined || name ? chooseContext({ context: name }) : readableContext(undefined);
  const { credential, token } = options;
  const own = credential === undefined && token === undefined ? undefined : { credential, token };
  const { MESOLITE_PRINCIPAL: principal, MESOLITE_SECRET: secret, MESOLITE_TOKEN: variableToken } = process.env;
  const preferred = own ?? loginOf({ principal, secret, token: variableToken });
  if (!selected || (addresses && !belongTo(selected.context, kind, addresses)))
    return { addresses: addresses ?? localContext[kind], login: (given === undefined ? preferred : own) ?? {} };

  const { context } = selected;
  const urls = urlsOf(context, kind);
  if (urls.length === 0) throw new ContextError(`The context "${selected.name}" has no ${kind}. Run "mesolite login" again`);
  const latestUrls = (): readonly string[] => {
    const latest = context.clusterId === undefined ? undefined : readableContext(selected.name)?.context;
    return latest && latest.clusterId === context.clusterId ? urlsOf(latest, kind) : urls;
  };
  const login = preferred ?? loginOf(context) ?? {};
  return {
    addresses: urls,
    login,
    context: { name: selected.name, tls: contextTls(selected, authorizationOf(login)), latestUrls },
  };
}

function authorizationOf({ credential, token }: Login): (() => string) | undefined {
  if (token !== undefined) return () => `Bearer ${typeof token === "string" ? token : token()}`;
  return credential && (() => basicAuthorization(credential));
}

/** The commas in a ZooKeeper address, a path or a password do not separate addresses. */
function splitAddresses(text: string): readonly string[] {
  return /^(zk|file):|:\/\/[^/]*,[^/]*@/.test(text) ? [text] : text.split(",").map((address) => address.trim());
}

function belongTo(context: Context, kind: ServerKind, addresses: readonly string[]): boolean {
  const known = new Set(urlsOf(context, kind).flatMap((url) => [url, url.replace(/^https?:\/\//, "")]));
  return (
    addresses.length > 0 &&
    addresses.every((address) => known.has(address.replace(/\/+$/, "")) || isContextsZooKeeper(context, kind, address))
  );
}

function readableContext(name: string | undefined): SelectedContext | undefined {
  try {
    return chooseContext({ context: name });
  } catch (error) {
    if (error instanceof ContextError) return undefined;
    throw error;
  }
}

function loginOf({ principal, secret, token }: Pick<Context, "principal" | "secret" | "token">): Login | undefined {
  if (token) return { token: token.trim() };
  return principal && secret !== undefined ? { credential: { principal, secret } } : undefined;
}
