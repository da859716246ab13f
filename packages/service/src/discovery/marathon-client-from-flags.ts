import { watchProtocol } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import type { Tls } from "@mesolite/net";
import { type FlagValues, type Log, silentLog } from "@mesolite/runtime";
import type { marathonClientFlags } from "../flags/common-flags.ts";
import { credentialFlag } from "../flags/credentials-flag.ts";
import { type FileFlags, reloadingFlag } from "../flags/reloading-flag.ts";
import { StartError } from "../lifecycle/daemon.ts";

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
  const urls = marathonUrls(flags.marathon, scheme);
  if (!urls.ok) throw new StartError(`${program}: --marathon: ${urls.error}`);
  const latest = reloadingFlag(flags, "marathon", (text) => marathonUrls(text.split(","), scheme), log);
  const credential = credentialFlag(program, "marathon_credential", flags, log);
  return new MarathonClient({
    url: urls.value,
    latestUrls: latest && (() => latest.current),
    credential: credential && { principal: credential.principal, secret: credential.secret ?? "" },
    timeoutMs: watchProtocol.idleTimeoutMs,
    transport: nodeTransport,
  });
}

function marathonUrls(addresses: readonly string[], scheme: string): Result<readonly string[]> {
  const urls = addresses
    .map((address) => address.trim())
    .filter((address) => address !== "")
    .map((address) => (address.includes("://") ? address : `${scheme}://${address}`));
  if (urls.length > 0 && urls.every((url) => /^https?:/.test(url) && URL.canParse(url))) return ok(urls);
  // The message omits the value, because a URL may contain a password.
  return err("expected HTTP or HTTPS URLs separated by commas, such as http://10.0.0.1:8080");
}
