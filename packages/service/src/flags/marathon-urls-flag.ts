import { err, ok, type Result } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";
import { type FileFlags, reloadingFlag } from "./reloading-flag.ts";

/**
 * Reads a flag that lists the URLs of Marathon instances. The returned function follows the flag's file, if it has one.
 * @param scheme for addresses that have none
 * @throws StartError
 */
export function marathonUrlsFlag<Name extends string>(
  program: string,
  name: Name,
  flags: NoInfer<FileFlags<Name> & Readonly<Record<Name, readonly string[]>>>,
  scheme: "http" | "https",
  log: Log,
): () => readonly string[] {
  const urls = marathonUrls(flags[name], scheme);
  if (!urls.ok) throw new StartError(`${program}: --${name}: ${urls.error}`);
  const latest = reloadingFlag<Name, readonly string[]>(flags, name, (text) => marathonUrls(text.split(","), scheme), log);
  return () => latest?.current ?? urls.value;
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
