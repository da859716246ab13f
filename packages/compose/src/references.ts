/** Finds the places where the settings of services mention a host name, such as `postgres://db:5432/shop` or `DB_HOST=db`. */

export interface Settings {
  readonly env: ReadonlyMap<string, string>;
  /** The arguments of the command, the health check, and the text of configs. */
  readonly texts: readonly string[];
}

export interface References {
  /** The ports that are mentioned together with the name. */
  readonly ports: readonly number[];
  readonly isUsed: boolean;
}

const schemePorts: ReadonlyMap<string, number> = new Map(
  Object.entries({
    http: 80,
    ws: 80,
    https: 443,
    postgres: 5432,
    postgresql: 5432,
    mysql: 3306,
    redis: 6379,
    mongodb: 27017,
    amqp: 5672,
  }),
);

/** `[SCHEME://[USER@]]HOST[:PORT]`. The limits on the lengths keep the search linear. */
const address = /(?<![\w.-])(?:([a-z]{1,20})(?:\+\w{1,20})?:\/\/(?:[^\s/@]{0,200}@)?)?([\w.-]+)(?::(\d{1,5})(?![\w@]|\.\d))?/gi;

/** Returns the ports that are mentioned with each host name, by the name in lower case. A host without a known port has none. */
export function mentionedHosts({ env, texts }: Settings): ReadonlyMap<string, readonly number[]> {
  const hosts = new Map<string, number[]>();
  const add = (host: string, port: number | undefined): void => {
    const ports = hosts.get(host.toLowerCase()) ?? [];
    if (port !== undefined && port >= 1 && port <= 65_535) ports.push(port);
    hosts.set(host.toLowerCase(), ports);
  };
  for (const text of [...env.values(), ...texts]) {
    for (const [, scheme, host = "", port] of text.matchAll(address)) {
      if (port !== undefined) add(host, Number(port));
      else if (scheme !== undefined) add(host, schemePorts.get(scheme.toLowerCase()));
    }
  }
  for (const [name, value] of env) {
    const [, prefix, suffix] = /^(.*?)(HOST|HOSTNAME|SERVER|ADDR|ADDRESS)$/i.exec(name) ?? [];
    if (suffix !== undefined) add(value, Number(env.get(prefix + (suffix === suffix.toLowerCase() ? "port" : "PORT"))));
  }
  return hosts;
}
