/** Translates the middlewares of a Traefik router into the settings of a route. */
import { isIP } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { type Exposure, normaliseRoutePath } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { portName } from "./declared-ports.ts";
import type { Project } from "./load-project.ts";
import { field } from "./node-values.ts";
import { isTrue, listOf, type Option, type Section, sectionsNamed, type TraefikConfig, warnOfIgnored } from "./traefik-labels.ts";
import type { ProjectSecret } from "./service-mounts.ts";

export interface Effects extends Exposure {
  /** The paths of `stripPrefix`. */
  readonly prefixes?: readonly string[];
  /** The secret that `basicAuth` names. */
  readonly users?: ProjectSecret;
}

/** The options of one middleware, without its type. Reading an option removes it, so that the untranslated ones remain. */
class Options extends Map<string, Option> {
  take(key: string): Option | undefined {
    const option = this.get(key);
    this.delete(key);
    return option;
  }
}

/** Returns undefined if a route must not be served without the middleware. */
type Translate = (options: Options, project: Project, name: string) => Effects | undefined;

const dispensable: Translate = () => ({});

/** Any other type, such as a plug-in, may restrict access. */
const translators: ReadonlyMap<string, Translate> = new Map<string, Translate>([
  ["ipallowlist", allowList],
  ["ipwhitelist", allowList],
  ["basicauth", basicAuth],
  ["forwardauth", forwardAuth],
  ["headers", headers],
  ["ratelimit", rateLimit],
  ["buffering", buffering],
  ["redirectscheme", redirectScheme],
  ["redirectregex", redirectRegex],
  ["stripprefix", (options) => ({ prefixes: listOf(options.take("prefixes")).map(normaliseRoutePath) })],
  ["compress", (options) => ({ compress: !options.has("") || isTrue(options.take("")) })],
  ...["retry", "circuitbreaker", "errors", "contenttype", "inflightreq", "grpcweb"].map((type) => [type, dispensable] as const),
]);

/** Chains can contain each other. */
const maxMiddlewares = 100;

/** The error says why the router cannot be served. */
export function effectsOf(references: readonly string[], config: TraefikConfig, project: Project): Result<Effects> {
  let effects: Effects = {};
  let pending = references;
  for (let count = 0; pending[0] !== undefined; count++) {
    if (count + pending.length > maxMiddlewares) return err(`it has more than ${maxMiddlewares} middlewares`);
    const subject = `the middleware "${pending[0]}"`;
    const [section, ...others] = sectionsNamed(pending[0], config.middlewares);
    if (!section) return err(`${subject} is not defined in the labels of this project, and may restrict access`);
    const [texts, ...otherTexts] = [section, ...others].map((one) => textsOf(one, project));
    if (otherTexts.some((other) => !isDeepStrictEqual(other, texts))) return err(`${subject} has different definitions`);
    const chained = section.options.size === 1 ? listOf(section.options.get("chain.middlewares")) : [];
    pending = [...chained, ...pending.slice(1)];
    const added = chained.length > 0 ? {} : translated(section, project);
    if (!added) return err(`${subject} cannot be translated, and may restrict access`);
    const repeated = (["allow", "basicAuth", "forwardAuth", "prefixes", "rateLimit", "maxBodyMiB"] as const).find(
      (key) => effects[key] && added[key] && !isDeepStrictEqual(effects[key], added[key]),
    );
    if (repeated) return err(`${subject} is the second of its type`);
    // A response passes the middlewares in reverse order.
    const responseHeaders = added.responseHeaders && { ...added.responseHeaders, ...effects.responseHeaders };
    effects = { ...effects, ...added, ...(responseHeaders && { responseHeaders }) };
  }
  return ok(effects);
}

function textsOf({ options, position }: Section, { problems }: Project): object {
  const entries = [...options].map(([key, { text }]) => [key, text] as const);
  problems.budget.spend(position, entries.flat().join("").length, entries.length);
  return Object.fromEntries(entries);
}

function translated(section: Section, project: Project): Effects | undefined {
  const [type = "", ...otherTypes] = new Set([...section.options.keys()].map((key) => key.split(".")[0]));
  const options = new Options([...section.options].map(([key, option]) => [key.slice(type.length + 1), option]));
  const effects = otherTypes.length === 0 ? translators.get(type)?.(options, project, section.name) : undefined;
  if (effects) for (const option of options.values()) warnOfIgnored(option, project.problems);
  return effects;
}

function hasOnly(options: Options, harmless: readonly string[]): boolean {
  return [...options.keys()].every((key) => harmless.includes(key));
}

function allowList(options: Options): Effects | undefined {
  const allow = listOf(options.take("sourcerange"));
  const isValid = allow.length > 0 && allow.every((range) => isIP(range.replace(/\/\d+$/, "")) !== 0);
  return isValid && hasOnly(options, ["rejectstatuscode"]) ? { allow } : undefined;
}

/** Interpolation damages a hash whose `$` is not doubled. The rest must not become a plain password. */
const hashedUser = /^[^:\s#]+:(\$2[aby]\$\d\d\$[./\w]{53}|\$(apr)?1\$[^$\s]{1,8}\$[./\w]{22}|\{SHA\}[\w+/]{27}=)$/;

function basicAuth(options: Options, { id }: Project, name: string): Effects | undefined {
  const [lines, realm] = [listOf(options.take("users")), options.take("realm")?.text];
  if (lines.length === 0 || !lines.every((line) => hashedUser.test(line)) || !hasOnly(options, ["removeheader"]))
    return undefined;
  const secret = `${id.slice(1)}/traefik/${name.replace(/[^\w-]/g, "_")}`;
  return {
    basicAuth: { secret, ...(realm && { realm }) },
    users: { name: secret, value: Buffer.from(lines.join("\n")), isDefined: true },
  };
}

function forwardAuth(options: Options, { services }: Project): Effects | undefined {
  const [, host = "", port = "80", path = "/"] =
    /^http:\/\/([\w.-]+)(?::([1-9]\d{0,4}))?(\/\S*)?$/.exec(options.take("address")?.text ?? "") ?? [];
  const [app] = services.has(host)
    ? [host]
    : ([...services].find(([, node]) => {
        const name = field(node, "container_name");
        return name?.kind === "scalar" && name.text === host;
      }) ?? []);
  const copyHeaders = listOf(options.take("authresponseheaders"));
  if (!app || !hasOnly(options, ["trustforwardheader", "maxresponsebodysize"])) return undefined;
  return { forwardAuth: { app, port: portName(Number(port)), path, ...(copyHeaders.length > 0 && { copyHeaders }) } };
}

/** The option, its header, and for a boolean option the value. A later row overrides an earlier one. */
const headerOptions: readonly (readonly [string, string, string?])[] = [
  ["framedeny", "x-frame-options", "DENY"],
  ["customframeoptionsvalue", "x-frame-options"],
  ["contenttypenosniff", "x-content-type-options", "nosniff"],
  ["browserxssfilter", "x-xss-protection", "1; mode=block"],
  ["custombrowserxssvalue", "x-xss-protection"],
  ["contentsecuritypolicy", "content-security-policy"],
  ["referrerpolicy", "referrer-policy"],
  ["permissionspolicy", "permissions-policy"],
];

function headers(options: Options): Effects | undefined {
  // An app may trust a request header because Traefik replaces or removes it. The proxy does so only for the forwarding headers.
  const isGuard = (key: string): boolean =>
    /^(allowedhosts|customrequestheaders\.(?!x-forwarded-|(upgrade|connection)$))/.test(key);
  if ([...options.keys()].some(isGuard)) return undefined;
  const found = new Map<string, string>();
  for (const key of options.keys()) {
    const name = /^customresponseheaders\.(.+)/.exec(key)?.[1];
    if (name) found.set(name, options.take(key)?.text ?? "");
  }
  for (const [key, name, value] of headerOptions) {
    const option = options.take(key);
    if (option?.text && (value === undefined || isTrue(option))) found.set(name, value ?? option.text.replace(/\s+/g, " "));
  }
  const seconds = Number(options.take("stsseconds")?.text);
  const flags = ["includeSubDomains", "preload"].filter((flag) => isTrue(options.take(`sts${flag.toLowerCase()}`)));
  if (seconds > 0) found.set("strict-transport-security", [`max-age=${seconds}`, ...flags].join("; "));
  return {
    ...(found.size > 0 && { responseHeaders: Object.fromEntries(found) }),
    ...(isTrue(options.take("sslredirect")) && { redirectToHttps: true }),
  };
}

function rateLimit(options: Options): Effects {
  const [, amount, unit = ""] = /^([1-9]\d*)([smh]?)$/.exec(options.get("period")?.text ?? "1s") ?? [];
  const perSeconds = Number(amount) * (unit === "h" ? 3600 : unit === "m" ? 60 : 1);
  const requests = Number(options.get("average")?.text);
  const isValid = Number.isInteger(requests) && requests > 0 && perSeconds <= 86_400;
  if (!isValid || !hasOnly(options, ["average", "period", "burst"])) return {};
  for (const key of ["average", "period"]) options.delete(key);
  // The burst of a route is the number of requests in one period, so another burst needs another period.
  const burst = Number(options.get("burst")?.text);
  const burstSeconds = (burst * perSeconds) / requests;
  if (![burst, burstSeconds].every(Number.isInteger) || burstSeconds < 1 || burstSeconds > 86_400)
    return { rateLimit: { requests, perSeconds } };
  options.delete("burst");
  return { rateLimit: { requests: burst, perSeconds: burstSeconds } };
}

function buffering(options: Options): Effects {
  const key = "maxrequestbodybytes";
  return /^\d{1,15}$/.test(options.get(key)?.text ?? "") ? { maxBodyMiB: Number(options.take(key)?.text) / 2 ** 20 } : {};
}

function redirectScheme(options: Options): Effects {
  if (options.get("scheme")?.text !== "https") return {};
  for (const key of ["scheme", "permanent"]) options.delete(key);
  if (options.get("port")?.text === "443") options.delete("port");
  return { redirectToHttps: true };
}

/** A redirect of a path such as `/admin` may exist to hide that path. Those of hosts and of `/.well-known` hide nothing. */
function redirectRegex(options: Options): Effects | undefined {
  const regex = (options.get("regex")?.text ?? "").replaceAll("\\", "");
  const path = /\/.*/s.exec(regex.replace("://", "").replaceAll("[^/]", ""))?.[0] ?? "";
  return path.startsWith("/.well-known") || (regex.includes("://") && !/\w/.test(path)) ? {} : undefined;
}
