import { splitLines } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import type { ZkSecurity } from "@mesolite/coordination";
import type { Log } from "@mesolite/runtime";
import { reloadingFile } from "../../auth/reloading.ts";
import { canOthersRead, worldReadableWarning } from "../../flags/credentials-flag.ts";
import { StartError } from "../../lifecycle/daemon.ts";
import { readSecretFile } from "../../secrets/read-secret-file.ts";

/** Every new connection sends all identities. */
const maxDigests = 16;

/**
 * Follows the file of `--zk_digests_file`.
 * @throws StartError with a message that never contains a password
 */
export function reloadingDigests(
  program: string,
  given: string | undefined,
  log: Log,
  exitStatus?: number,
): ZkSecurity["digests"] {
  if (given === undefined) return undefined;
  const path = given.replace(/^file:\/\//, "");
  const read = (): readonly string[] => {
    try {
      const lines = splitLines(readSecretFile(path))
        .map((line) => line.trim())
        .filter((line) => line !== "");
      if (lines.length > maxDigests || !lines.every((line) => /^[^:]+:./.test(line)))
        throw new Error(`expected at most ${maxDigests} lines of the form USER:PASSWORD`);
      if (lines.length > 0 && canOthersRead(path)) log.warn(worldReadableWarning("zk_digests_file", path));
      return lines;
    } catch (error) {
      throw new StartError(`${program}: --zk_digests_file=${given}: ${errorMessage(error)}`, exitStatus);
    }
  };
  const digests = reloadingFile(path, read, log);
  return () => digests.current;
}
