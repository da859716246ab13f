import { environmentProxy, proxyCredentials } from "@mesolite/net/proxies";
import { Agent, type Dispatcher, Pool, ProxyAgent } from "undici";

/**
 * Returns the dispatcher for requests to servers outside the cluster. Each origin is checked against `no_proxy`.
 * @param ca replaces the default CAs
 */
export function outboundDispatcher(maxResponseSize: number, ca?: string): Dispatcher {
  const tls = ca === undefined ? {} : { ca };
  return new Agent({
    factory(origin) {
      const proxy = environmentProxy(new URL(origin));
      if (!proxy) return new Pool(origin, { maxResponseSize, connect: tls });
      return new ProxyAgent({ maxResponseSize, uri: proxy.origin, headers: { ...proxyCredentials(proxy) }, requestTls: tls });
    },
  });
}
