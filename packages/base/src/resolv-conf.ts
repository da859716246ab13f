/** The settings of a DNS resolver, as in resolv.conf. */
export interface ResolverSettings {
  readonly nameservers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** As in glibc, the last `search` or `domain` line wins, and unknown lines are ignored. */
export function parseResolvConf(text: string): ResolverSettings {
  const nameservers: string[] = [];
  const options: string[] = [];
  let search: readonly string[] = [];
  for (const line of text.split("\n")) {
    const [keyword, ...values] = line
      .replace(/[#;].*/, "")
      .trim()
      .split(/\s+/);
    if (keyword === "nameserver") nameservers.push(...values.slice(0, 1));
    else if (keyword === "search" || keyword === "domain") search = values;
    else if (keyword === "options") options.push(...values);
  }
  return { nameservers, search, options };
}

/** A container's own search domains replace the machine's. The domain of its group, which Marathon adds, only precedes them. */
export function searchDomainsOf(own: readonly string[], machine: readonly string[]): readonly string[] {
  return own.every((domain) => /(^|\.)mesolite\.internal$/.test(domain)) ? [...own, ...machine] : own;
}
