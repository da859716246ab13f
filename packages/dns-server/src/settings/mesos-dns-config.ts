/** The config.json file of mesos-dns. */
import { err, ok, type Result } from "@mesolite/base";

interface Kind<Value> {
  readonly expected: string;
  readonly accepts: (value: unknown) => value is Value;
}

const isText = (value: unknown): value is string => typeof value === "string";
const isTexts = (value: unknown): value is readonly string[] => Array.isArray(value) && value.every(isText);
const isObject = (value: unknown): value is object => typeof value === "object" && value !== null && !Array.isArray(value);

function upTo(max: number): Kind<number> {
  const accepts = (value: unknown): value is number => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max;
  return { expected: `a whole number from 0 to ${max}`, accepts };
}

function mapOf<Value>(expected: string, isValue: (value: unknown) => value is Value): Kind<Readonly<Record<string, Value>>> {
  return { expected, accepts: (value): value is Record<string, Value> => isObject(value) && Object.values(value).every(isValue) };
}

const text = { expected: "a string", accepts: isText };
const texts = { expected: "a list of strings", accepts: isTexts };
const toggle = { expected: "true or false", accepts: (value: unknown) => typeof value === "boolean" };
const port = upTo(65_535);
const seconds = upTo(2 ** 31 - 1);

/** The supported keys, spelled as `/v1/config` returns them. */
const kinds = {
  Zk: text,
  Masters: texts,
  MesosHTTPSOn: toggle,
  CACertFile: text,
  CertFile: text,
  KeyFile: text,
  MesosAuthentication: text,
  MesosCredentials: mapOf("an object with the strings principal and secret", isText),
  Listener: text,
  Port: port,
  DNSOn: toggle,
  HTTPListener: text,
  HTTPPort: port,
  HTTPOn: toggle,
  EnumerationOn: toggle,
  Domain: text,
  TTL: seconds,
  RefreshSeconds: seconds,
  IPSources: texts,
  SRVRecordDefaultWeight: port,
  EnforceRFC952: toggle,
  SetTruncateBit: toggle,
  SOAMname: text,
  SOARname: text,
  SOARefresh: seconds,
  SOARetry: seconds,
  SOAExpire: seconds,
  SOAMinttl: seconds,
  ExternalOn: toggle,
  RecurseOn: toggle,
  Resolvers: texts,
  ZoneResolvers: mapOf("an object with a list of resolvers for each domain", isTexts),
  Timeout: upTo(3_600),
};

export type MesosDnsConfig = {
  readonly [Key in keyof typeof kinds]?: (typeof kinds)[Key] extends Kind<infer Value> ? Value : never;
};

/** The keys of mesos-dns that have no effect, with the reasons. */
const ignoredKeys = new Map([
  ["statetimeoutseconds", "the server follows the master's event stream"],
  ["zkdetectiontimeout", "the server keeps waiting for a leader"],
  ["iamconfigfile", "DC/OS IAM is not supported"],
]);

/** Keys match in any case. As in mesos-dns, `null` and the empty string mean that a key is not set. */
export function parseMesosDnsConfig(
  json: string,
): Result<{ readonly config: MesosDnsConfig; readonly warnings: readonly string[] }> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch {
    return err("the file is not valid JSON"); // The parser's message quotes the file, which may contain a secret.
  }
  if (!isObject(parsed)) return err("expected a JSON object");
  const config: Record<string, unknown> = {};
  const warnings: string[] = [];
  for (const [key, value] of Object.entries(parsed)) {
    if (value === null || value === "") continue;
    const [name, kind] = Object.entries(kinds).find(([known]) => known.toLowerCase() === key.toLowerCase()) ?? [];
    if (name === undefined || !kind)
      warnings.push(`${key} is ignored: ${ignoredKeys.get(key.toLowerCase()) ?? "the key is unknown"}`);
    else if (kind.accepts(value)) config[name] = value;
    else return err(`${key}: expected ${kind.expected}`);
  }
  return ok({ config, warnings });
}
