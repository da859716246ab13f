import { watchProtocol } from "@mesolite/api";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import type { Tls } from "@mesolite/net";
import { type FlagValues, type Log, silentLog } from "@mesolite/runtime";
import type { marathonClientFlags } from "../flags/common-flags.ts";
import { reloadingCredentialFlag } from "../flags/credentials-flag.ts";
import { marathonUrlsFlag } from "../flags/marathon-urls-flag.ts";
import type { FileFlags } from "../flags/reloading-flag.ts";

/**
 * Creates the client that `--marathon` and `--marathon_credential` describe.
 * @param tls an address without a scheme uses HTTPS if the cluster uses TLS
 * @param daemon the program name for error messages, and the log for warnings about the files
 * @throws StartError
 */
export function marathonClientFromFlags(
  flags: FlagValues<typeof marathonClientFlags> & FileFlags<"marathon">,
  tls: Pick<Tls, "settings">,
  { program = "mesolite", log = silentLog }: { readonly program?: string; readonly log?: Log } = {},
): MarathonClient {
  const scheme = tls.settings.isEnabled ? "https" : "http";
  const urls = marathonUrlsFlag(program, "marathon", flags, scheme, log);
  const credential = reloadingCredentialFlag(program, "marathon_credential", flags, log);
  return new MarathonClient({
    url: urls(),
    latestUrls: urls,
    credential,
    timeoutMs: watchProtocol.idleTimeoutMs,
    // Every watcher acknowledges its stream every few seconds. That is safe to repeat, so it needs no new connection.
    transport: (request) =>
      nodeTransport(request.url.includes("/services::watch/") ? { ...request, isRepeatable: true } : request),
  });
}
