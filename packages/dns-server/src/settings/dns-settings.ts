import { isIP } from "node:net";
import { serviceDomain } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { type Log, readTextFile } from "@mesolite/runtime";
import {
  coordinationAddress,
  reloadingAddress,
  reloadingCredentialFlag,
  isCoordinationUrl,
  makeDir,
  missingEncryption,
  StartError,
  withoutCredentials,
  zookeeperSecurity,
} from "@mesolite/service";
import { ipSources } from "../cluster/cluster-task.ts";
import type { MasterSource } from "../cluster/master-follower.ts";
import type { DnsFlags } from "../flags.ts";
import { isRange } from "../forwarding/client-policy.ts";
import { parseResolver, type Resolver } from "../forwarding/resolvers.ts";
import { isDnsName } from "../records/dns-names.ts";
import type { MesosZoneSettings } from "../records/mesos-zone.ts";
import { type MesosDnsConfig, parseMesosDnsConfig } from "./mesos-dns-config.ts";

export interface ForwardingSettings {
  /** If undefined, the resolvers come from `resolvConf`. */
  readonly resolvers: readonly Resolver[] | undefined;
  readonly resolvConf: string;
  readonly zoneResolvers: ReadonlyMap<string, readonly Resolver[]>;
  readonly timeoutMs: number;
  readonly maxCacheTtlSeconds: number;
  /** With `--no-forward`, the queries of tasks are still forwarded, because tasks have no other name server. */
  readonly isForTasksOnly: boolean;
  readonly clientRanges: readonly string[];
}

export interface DnsSettings extends MesosZoneSettings {
  readonly masters: MasterSource;
  /** Changes when the file of `--master` changes. */
  readonly zookeeperHosts: readonly string[];
  readonly workDir: string | undefined;
  /** Empty if DNS is disabled. */
  readonly ips: readonly string[];
  readonly port: number;
  readonly http: { readonly ip: string; readonly port: number; readonly hasEnumeration: boolean } | undefined;
  readonly forwarding: ForwardingSettings | undefined;
  readonly announcesRecursion: boolean;
  readonly setsTruncateBit: boolean;
  /** The TLS variables for the certificate files in the configuration. */
  readonly tlsEnvironment: Readonly<Record<string, string | undefined>>;
  /** The effective values, without secrets, for `/v1/config`. */
  readonly effective: MesosDnsConfig;
}

/** The values that mesos-dns uses for missing keys, except for its public resolvers. */
const defaults = {
  DNSOn: true,
  HTTPOn: true,
  EnumerationOn: true,
  RefreshSeconds: 60,
  IPSources: ["netinfo", "mesos", "host"] as readonly string[],
  SRVRecordDefaultWeight: 1,
  EnforceRFC952: false,
  SetTruncateBit: true,
  RecurseOn: true,
  SOAMname: "ns1.mesos",
  SOARname: "root.ns1.mesos",
  SOARefresh: 60,
  SOARetry: 600,
  SOAExpire: 86_400,
  SOAMinttl: 60,
} satisfies MesosDnsConfig;

/** Where the defaults of mesos-dns differ from those of the flags, a configuration file keeps its meaning. */
const defaultsWithFile = { Listener: "0.0.0.0", HTTPListener: "0.0.0.0", Timeout: 5 } satisfies MesosDnsConfig;

/** A value, and the flag or key that it came from. */
interface Setting<Value> {
  readonly value: Value;
  readonly source: string;
}

/** Combines the flags with the file of `--config`. A flag that is set overrides the file. @throws StartError */
export function dnsSettingsOf(flags: DnsFlags, log: Log): DnsSettings {
  const config = { ...defaults, ...readConfig(flags.config, log) };
  const inFile = <Value>(key: string, value: Value): Setting<Value> => ({ value, source: `--config=${flags.config}: ${key}` });
  const choose = <Name extends Parameters<DnsFlags["isSet"]>[0] & keyof DnsFlags>(
    name: Name,
    key: string,
    value: DnsFlags[Name] | undefined,
  ): Setting<DnsFlags[Name]> =>
    value === undefined || flags.isSet(name) ? { value: flags[name], source: `--${name}` } : inFile(key, value);

  const ips = choose("ip", "listener", config.Listener === undefined ? undefined : [config.Listener]);
  if (ips.value.length === 0) throw new StartError("dns: --ip is empty: specify an address, or 0.0.0.0 for all addresses");
  const httpIp = choose("http_ip", "httpListener", config.HTTPListener);
  const resolvers = choose("resolvers", "resolvers", config.Resolvers);
  const domain = nameOf(choose("domain", "domain", config.Domain));
  if (domain === serviceDomain)
    throw new StartError(`dns: --domain=${domain}: this domain is reserved for services; choose another`);
  if (config.IPSources.length === 0) throw invalid(inFile("IPSources", "[]"), "at least one source");
  const port = choose("port", "port", config.Port).value;
  const httpPort = choose("http_port", "httpPort", config.HTTPPort).value;
  const ttlSeconds = choose("ttl", "ttl", config.TTL).value;
  const forwards = choose("forward", "externalOn", config.ExternalOn).value;
  const timeoutMs = choose("forward_timeout", "timeout", config.Timeout ? config.Timeout * 1_000 : undefined).value;
  if (!config.DNSOn && !config.HTTPOn) throw invalid(inFile("dnsOn and httpOn", "false"), "at least one of them to be true");
  if (flags.work_dir !== undefined) makeDir("dns", "work_dir", flags.work_dir);
  const masters = mastersOf(flags, config, log);
  const resolversOf = (texts: Setting<readonly string[]>): Resolver[] => each(texts, "IP or IP:PORT", parseResolver);
  const addressesOf = (texts: Setting<readonly string[]>): string[] =>
    each(texts, "an IP address", (ip) => (isIP(ip) ? ip : undefined));
  const forwarding: ForwardingSettings = {
    resolvers: resolvers.value.length > 0 ? resolversOf(resolvers) : undefined,
    resolvConf: flags.resolv_conf,
    zoneResolvers: new Map(
      Object.entries(config.ZoneResolvers ?? {}).map(([zone, texts]) => [
        nameOf(inFile("zoneResolvers", zone)),
        resolversOf(inFile("zoneResolvers", texts)),
      ]),
    ),
    timeoutMs,
    maxCacheTtlSeconds: Math.floor(flags.max_cache_ttl / 1_000),
    isForTasksOnly: !forwards,
    clientRanges: each(
      { value: flags.forward_clients, source: "--forward_clients" },
      "a CIDR range such as 10.0.0.0/8",
      (range) => (isRange(range) ? range : undefined),
    ),
  };
  if (forwarding.zoneResolvers.has(domain))
    throw invalid(inFile("zoneResolvers", domain), "a domain other than the server's own");
  const [httpAddress = ""] = addressesOf({ ...httpIp, value: [httpIp.value] });
  return {
    masters,
    get zookeeperHosts() {
      return zookeeperHostsOf(masters);
    },
    workDir: flags.work_dir,
    ips: config.DNSOn ? addressesOf(ips) : [],
    port,
    http: config.HTTPOn ? { ip: httpAddress, port: httpPort, hasEnumeration: config.EnumerationOn } : undefined,
    domain,
    ttlSeconds,
    soa: {
      mname: nameOf(inFile("SOAMname", config.SOAMname)),
      rname: nameOf(inFile("SOARname", config.SOARname.replace("@", "."))),
      refresh: config.SOARefresh,
      retry: config.SOARetry,
      expire: config.SOAExpire,
      minimum: config.SOAMinttl,
    },
    ipSources: each(inFile("IPSources", config.IPSources), ipSources.join(" or "), (text) =>
      ipSources.find((known) => known === text),
    ),
    srvWeight: config.SRVRecordDefaultWeight,
    enforcesRfc952: config.EnforceRFC952,
    forwarding: forwards || flags.resolver_dir !== "" ? forwarding : undefined,
    announcesRecursion: forwards && config.RecurseOn,
    setsTruncateBit: config.SetTruncateBit,
    tlsEnvironment: {
      LIBPROCESS_SSL_CA_FILE: config.CACertFile,
      LIBPROCESS_SSL_CERT_FILE: config.CertFile,
      LIBPROCESS_SSL_KEY_FILE: config.KeyFile,
    },
    effective: {
      ...config,
      MesosCredentials: {},
      Zk: masters.zookeeper ? withoutCredentials(masters.zookeeper.address) : "",
      Masters: masters.urls.map((url) => new URL(url).host),
      Listener: ips.value.join(","),
      Port: port,
      HTTPListener: httpAddress,
      HTTPPort: httpPort,
      Domain: domain,
      TTL: ttlSeconds,
      ExternalOn: forwards,
      Resolvers: resolvers.value,
      Timeout: Math.ceil(timeoutMs / 1_000),
    },
  };
}

function readConfig(path: string | undefined, log: Log): MesosDnsConfig {
  if (path === undefined) return {};
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    throw new StartError(`dns: --config=${path}: cannot read the file: ${errorMessage(error)}`);
  }
  const parsed = parseMesosDnsConfig(text);
  if (!parsed.ok) throw new StartError(`dns: --config=${path}: ${parsed.error}`);
  for (const warning of parsed.value.warnings) log.warn(`--config=${path}: ${warning}`);
  return { ...defaultsWithFile, ...parsed.value.config };
}

function zookeeperHostsOf({ zookeeper }: MasterSource): string[] {
  const address = zookeeper?.latestAddress?.current ?? zookeeper?.address ?? "";
  const servers = /^zk:\/\/(?:[^/]*@)?([^/]*)/.exec(address)?.[1]?.split(",") ?? [];
  return servers.map((server) =>
    server
      .trim()
      .replace(/:\d+$/, "")
      .replace(/^\[|\]$/g, ""),
  );
}

function mastersOf(flags: DnsFlags, config: MesosDnsConfig, log: Log): MasterSource {
  const { master } = flags;
  const flagName = (key: string): string => (master === undefined ? `config=${flags.config}: ${key}` : "master");
  const [zk, listed = []] =
    master === undefined ? [config.Zk, config.Masters] : isCoordinationUrl(master) ? [master] : [undefined, master.split(",")];
  if (zk === undefined && listed.length === 0)
    throw new StartError(
      "dns: --master is required: specify host:port or zk://host:2181/mesos, or set zk or masters in the file of --config",
    );
  const scheme = config.MesosHTTPSOn || missingEncryption("dns") === undefined ? "https" : "http";
  const urls = listed.map((text) => {
    const [, given = scheme, host, port = "5050"] =
      /^(?:(https?):\/\/)?(\[[\da-f:]+\]|[\w.-]+)(?::(\d+))?\/?$/i.exec(text.trim()) ?? [];
    const url = `${given}://${host}:${port}`;
    if (host !== undefined && URL.canParse(url)) return url;
    throw invalid({ value: text.replace(/.*@/, "…@"), source: `--${flagName("masters")}` }, "host:port");
  });
  return {
    urls,
    scheme,
    credential: credentialOf(flags, config, log),
    zookeeper:
      zk === undefined
        ? undefined
        : {
            address: coordinationAddress("dns", flagName("zk"), zk),
            latestAddress: reloadingAddress(flags, "master", zk, log),
            sessionTimeoutMs: flags.zk_session_timeout,
            security: zookeeperSecurity("dns", flags, log),
          },
  };
}

function credentialOf(flags: DnsFlags, config: MesosDnsConfig, log: Log): MasterSource["credential"] {
  const fromFlag = reloadingCredentialFlag("dns", "credential", flags, log);
  if (fromFlag) return fromFlag;
  const { MesosAuthentication: value, MesosCredentials: fields = {} } = config;
  if (value === undefined) return undefined;
  if (value !== "basic") throw invalid({ value, source: `--config=${flags.config}: mesosAuthentication` }, "basic");
  const { principal, secret = "" } = Object.fromEntries(Object.entries(fields).map(([key, text]) => [key.toLowerCase(), text]));
  if (!principal)
    throw new StartError(`dns: --config=${flags.config}: basic authentication needs a principal in mesosCredentials`);
  return { principal, secret };
}

function nameOf(setting: Setting<string>): string {
  const name = setting.value.toLowerCase().replace(/\.$/, "");
  if (!isDnsName(name) || name.includes(" ")) throw invalid(setting, "a domain name");
  return name;
}

function each<Value>(
  { value: texts, source }: Setting<readonly string[]>,
  expected: string,
  parse: (text: string) => Value | undefined,
): Value[] {
  return texts.map((value) => {
    const parsed = parse(value);
    if (parsed === undefined) throw invalid({ value, source }, expected);
    return parsed;
  });
}

function invalid({ value, source }: Setting<string>, expected: string): StartError {
  return new StartError(`dns: ${source}=${value}: expected ${expected}`);
}
