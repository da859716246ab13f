/** Parses the rule of a Traefik router into hosts and path prefixes. */
import { isValidHost, isValidRoutePath, normaliseHost, normaliseRoutePath } from "@mesolite/api";

/** One alternative of a rule. The host `*` stands for every host. */
export interface RuleMatch {
  readonly host: string;
  readonly path: string;
  /** The condition that a route cannot express. The alternative then matches only some requests for the host and the path. */
  readonly unsupported?: string | undefined;
}

const everything: RuleMatch = { host: "*", path: "/" };

/** The limit of `expose`. Each `&&` can multiply the alternatives. */
const maxMatches = 100;
/** It limits the depth of the recursion. */
const maxTokens = 1000;

export function matchesOfRule(rule: string): readonly RuleMatch[] {
  const tokens = (rule.match(/`[^`]*`|"[^"]*"|\w+|&&|\|\||\S/g) ?? []).toReversed();
  const invalid = [{ ...everything, unsupported: "a missing, invalid or very long rule" }];
  if (tokens.length > maxTokens) return invalid;
  let isValid = true;
  const take = (token: string): boolean => tokens.at(-1) === token && tokens.pop() !== undefined;
  const need = (token: string): boolean => (isValid &&= take(token));
  const limited = (matches: RuleMatch[]): RuleMatch[] => {
    isValid &&= matches.length <= maxMatches;
    return isValid ? matches : [];
  };

  function anyOf(): RuleMatch[] {
    const first = allOf();
    return take("||") ? limited([...first, ...anyOf()]) : first;
  }

  function allOf(): RuleMatch[] {
    const first = operand();
    return take("&&") ? limited(allOf().flatMap((b) => first.map((a) => intersection(a, b)))) : first;
  }

  function operand(): RuleMatch[] {
    if (take("!")) {
      operand();
      return [{ ...everything, unsupported: "a negation" }];
    }
    const matches = take("(") ? anyOf() : call();
    need(")");
    return limited(matches);
  }

  function call(): RuleMatch[] {
    const name = tokens.pop() ?? "";
    const matches: RuleMatch[] = [];
    need("(");
    do {
      const value = tokens.pop() ?? "";
      isValid &&= /^[`"]./s.test(value);
      matches.push(matchOf(name, value.slice(1, -1)));
    } while (take(","));
    return matches;
  }

  const matches = anyOf();
  return isValid && tokens.length === 0 ? matches : invalid;
}

function matchOf(name: string, value: string): RuleMatch {
  const [matcher, host, unsupported] = [name.toLowerCase(), normaliseHost(value), `${name}(\`${value}\`)`];
  if ((matcher === "host" || matcher === "hostheader") && isValidHost(host)) return { host, path: "/" };
  if ((matcher === "pathprefix" || matcher === "path") && isValidRoutePath(value))
    return { host: "*", path: normaliseRoutePath(value), ...(matcher === "path" && { unsupported }) };
  return { ...everything, unsupported };
}

function intersection(a: RuleMatch, b: RuleMatch): RuleMatch {
  const isRepeated = (a.host !== "*" && b.host !== "*") || (a.path !== "/" && b.path !== "/");
  return {
    host: a.host === "*" ? b.host : a.host,
    path: a.path === "/" ? b.path : a.path,
    unsupported: a.unsupported ?? b.unsupported ?? (isRepeated ? "two hosts or paths that are joined by &&" : undefined),
  };
}
