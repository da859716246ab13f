import { readFileSync } from "node:fs";
import type { Result } from "@mesolite/base";
import { type KnownSigners, type Locks, readOperatorToken } from "@mesolite/http-api";
import { FromFiles, isPublic, parseTokenKeys } from "@mesolite/net";
import type { FlagValues, Log } from "@mesolite/runtime";
import type { tokenFlags } from "../flags/common-flags.ts";
import { canOthersRead, openSecrets } from "../flags/credentials-flag.ts";
import { StartError } from "../lifecycle/daemon.ts";

const flag = "http_token_keys";

/** Whose principal's a token is, by the keys of `--http_token_keys`, which may change while this program runs. @throws StartError without a word of a key */
export function operatorTokens(
  program: "master" | "agent" | "marathon",
  flags: FlagValues<typeof tokenFlags>,
  log: Log,
  exitStatus?: number,
): Locks["principalOf"] {
  const path = flags[flag]?.replace(/^file:\/\//, "");
  if (path === undefined) return undefined;
  const wrong = (problem: string): Error => new StartError(`${program}: --${flag}=${path}: ${problem}`, exitStatus);
  const keys = new FromFiles({ files: [path], make: () => readKeys(path, wrong), log });
  if (!isPublic(keys.current) && canOthersRead(path)) log.warn(openSecrets(flag, path));
  const audience = flags.http_token_audience;
  return forAMoment((token) => readOperatorToken(token, keys.current, audience, Date.now() / 1000));
}

/** A signature takes as much time as a small answer, and a page or a script asks again and again. */
const momentMs = 1_000;
/** Some MB of tokens. With more in a moment each is looked at anew. */
const mostRemembered = 1_000;

/** Takes a good token for good once more until the moment is over. Bad ones are looked at each time. */
export function forAMoment(read: (token: string) => Result<string>, nowMs = () => performance.now()): typeof read {
  const good = new Map<string, Result<string>>();
  let beganMs = nowMs();
  return (token) => {
    if (nowMs() - beganMs >= momentMs || good.size >= mostRemembered) {
      good.clear();
      beganMs = nowMs();
    }
    const found = good.get(token) ?? read(token);
    if (found.ok) good.set(token, found);
    return found;
  };
}

function readKeys(path: string, wrong: (problem: string) => Error): KnownSigners {
  let file: Buffer;
  try {
    file = readFileSync(path);
  } catch (error) {
    throw wrong(`cannot read the file: ${(error as Error).message}`);
  }
  const keys = parseTokenKeys(file);
  if (!keys.ok) throw wrong(keys.error);
  return keys.value;
}
