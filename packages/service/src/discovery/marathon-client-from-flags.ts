import { watchProtocol } from "@mesolite/api";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import type { Tls } from "@mesolite/net";
import { type FlagValues, type Log, silentLog } from "@mesolite/runtime";
import type { marathonClientFlags } from "../flags/common-flags.ts";
import { credentialFlag } from "../flags/credentials-flag.ts";
import { StartError } from "../lifecycle/daemon.ts";

/**
 * Creates the client that `--marathon` and `--marathon_credential` describe.
 * @param tls an address without a scheme uses HTTPS if the cluster uses TLS
 * @param daemon the program name for error messages, and the log for warnings about the credential file
 * @throws StartError
 */
export function marathonClientFromFlags(
  flags: FlagValues<typeof marathonClientFlags>,
  tls: Pick<Tls, "settings">,
  { program = "mesolite", log = silentLog }: { readonly program?: string; readonly log?: Log } = {},
): MarathonClient {
  const scheme = tls.settings.isEnabled ? "https" : "http";
  const urls = flags.marathon.map((address) => (address.includes("://") ? address : `${scheme}://${address}`));
  // The message omits the value, because a URL may contain a password.
  if (urls.length === 0 || urls.some((url) => !/^https?:/.test(url) || !URL.canParse(url)))
    throw new StartError(`${program}: --marathon: expected HTTP or HTTPS URLs separated by commas, such as http://10.0.0.1:8080`);
  const credential = credentialFlag(program, "marathon_credential", flags, log);
  return new MarathonClient({
    url: urls,
    credential: credential && { principal: credential.principal, secret: credential.secret ?? "" },
    timeoutMs: watchProtocol.idleTimeoutMs,
    transport: nodeTransport,
  });
}
