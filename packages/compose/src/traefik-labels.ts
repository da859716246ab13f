/** Groups the labels of Traefik 2 and 3 by the router, service or middleware that they configure. */
import type { Position, Problems } from "./problems.ts";
import type { Label } from "./service-environment.ts";

export interface Option extends Label {
  /** The whole label as it is written. */
  readonly label: string;
}

export interface Section {
  readonly name: string;
  /** The name of the Compose service that has the labels. */
  readonly owner: string;
  readonly position: Position;
  /** By the lowercase rest of the label, such as `tls.certresolver`. */
  readonly options: Map<string, Option>;
}

/** Several Compose services can define one name. */
export type TraefikConfig = Readonly<Record<"routers" | "services" | "middlewares", Map<string, Section[]>>>;

export interface LabelledService {
  readonly name: string;
  readonly labels: ReadonlyMap<string, Label>;
}

export function isRouterLabel(label: string): boolean {
  return /^traefik\.http\.routers\./i.test(label);
}

export function isTrue(option: Label | undefined): boolean {
  return /^(true|t|1)$/i.test(option?.text ?? "");
}

export function listOf(option: Label | undefined): string[] {
  return (option?.text ?? "").split(",").flatMap((item) => item.trim() || []);
}

/** Returns none for a service that `traefik.enable` disables. */
export function traefikLabelsOf({ labels }: LabelledService): Option[] {
  const all = [...labels].flatMap(([label, { text, position }]) =>
    /^traefik\./i.test(label) ? { label, text: text.trim(), position } : [],
  );
  return all.some((one) => one.label.toLowerCase() === "traefik.enable" && !isTrue(one)) ? [] : all;
}

export function warnOfIgnored({ label, position }: Option, problems: Problems, advice = ""): void {
  problems.warn(position, `${label} is not translated, and has no effect${advice}`);
}

export function traefikConfigOf(services: readonly LabelledService[], problems: Problems): TraefikConfig {
  const config: TraefikConfig = { routers: new Map(), services: new Map(), middlewares: new Map() };
  for (const service of services) {
    for (const option of traefikLabelsOf(service)) {
      const [, kind, name = "", key = ""] =
        /^traefik\.http\.(routers|services|middlewares)\.([^.]+)\.?(.*)$/is.exec(option.label) ?? [];
      if (kind !== undefined) {
        const byName = config[kind.toLowerCase() as keyof TraefikConfig];
        const sections = byName.get(name) ?? [];
        if (sections.at(-1)?.owner !== service.name)
          sections.push({ name, owner: service.name, position: option.position, options: new Map() });
        sections.at(-1)?.options.set(key.toLowerCase(), option);
        byName.set(name, sections);
      } else if (/^traefik\.(tcp|udp)\./i.test(option.label)) warnOfIgnored(option, problems, '; publish the port with "ports"');
      else if (!/^traefik\.(enable|(docker|swarm)\.network)$/i.test(option.label)) warnOfIgnored(option, problems);
    }
  }
  return config;
}

/** Returns the definitions that a reference such as `auth@docker` names. Those of other providers are not in the labels. */
export function sectionsNamed(reference: string, byName: ReadonlyMap<string, readonly Section[]>): readonly Section[] {
  return byName.get(reference.replace(/@(docker|swarm)$/, "")) ?? [];
}
