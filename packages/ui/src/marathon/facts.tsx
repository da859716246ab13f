import type { PodDefinition } from "@mesolite/api";
import type { ReactNode } from "react";
import { mib, trim } from "../shared/format.ts";
import { PlainLink } from "../shared/plain-link.tsx";
import type { App, Definition, HealthCheck } from "./app.ts";
import { messages } from "./messages.ts";
import { definedVolumes } from "./volumes/defined-volumes.ts";

/**
 * A short summary of an app's definition.
 * @param isWide lays the entries out side by side, for use when nothing else needs the space
 */
export function Facts({ app, isWide = false }: { app: App; isWide?: boolean }): ReactNode {
  const volumes = definedVolumes(app);
  return (
    <dl className={isWide ? "facts wide" : "facts"}>
      {(app.pod ? podFacts(app, app.pod.spec) : factsOf(app)).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd className="mono">{value}</dd>
        </div>
      ))}
      {volumes.length > 0 && (
        <div>
          <dt>{messages.volumes}</dt>
          <dd className="mono">
            <PlainLink to="/volumes" search={{ app: app.id }}>
              {volumes.join("\n")}
            </PlainLink>
          </dd>
        </div>
      )}
    </dl>
  );
}

function factsOf(app: Definition): [string, string][] {
  const { container, healthChecks = [], gpus = 0, disk = 0 } = app;
  const resources = [
    `${trim(app.cpus)} CPU`,
    mib(app.mem),
    ...(disk > 0 ? [`${mib(disk)} ${messages.disk}`] : []),
    ...(gpus > 0 ? [`${gpus} GPU`] : []),
  ].join(" · ");
  const facts: [string, string][] = [
    [messages.image, container?.docker?.image ?? ""],
    [messages.command, app.cmd ?? (app.args ?? []).join(" ")],
    [messages.resources, resources],
    [messages.ports, portsText(app)],
    [
      messages.placement,
      app.onEveryAgent ? messages.onEveryAgent : app.spread?.length ? messages.spreadOver(app.spread.join(", ")) : "",
    ],
    constraintsFact(app),
    [messages.health, healthChecks.map(healthText).join("\n")],
    labelsFact(app),
  ];
  return facts.filter(([, value]) => value !== "");
}

function constraintsFact({ constraints = [] }: Definition): [string, string] {
  return [messages.constraint, constraints.map(constraintText).join("\n")];
}

function labelsFact({ labels = {} }: Definition): [string, string] {
  const lines = Object.entries(labels)
    .filter(([name]) => !name.startsWith("MESOLITE_"))
    .map(([name, value]) => (value === "" ? name : `${name}=${value}`));
  return [messages.labels, lines.join("\n")];
}

/** Summarizes each container, followed by the settings of the whole pod. */
function podFacts(app: App, { containers }: PodDefinition): [string, string][] {
  const facts = [
    ...containers.map((one): [string, string] => [one.name, containerText(one)]),
    constraintsFact(app),
    labelsFact(app),
  ];
  return facts.filter(([, value]) => value !== "");
}

function containerText({ exec, image, resources, endpoints = [], healthCheck }: PodDefinition["containers"][number]): string {
  const ports = endpoints.map(({ name, containerPort }) => (containerPort === undefined ? name : `${name} → ${containerPort}`));
  const { http, exec: command, intervalSeconds = 0 } = healthCheck ?? {};
  const check = http ? `GET ${http.path ?? "/"}` : (command?.command.shell ?? "TCP");
  const lines = [
    image?.id,
    exec?.command.shell ?? exec?.command.argv?.join(" "),
    `${trim(resources.cpus)} CPU · ${mib(resources.mem)}`,
    ports.join(", "),
    healthCheck && messages.every(check, intervalSeconds),
  ];
  return lines.filter(Boolean).join("\n");
}

/** Formats an app's ports. Dynamically assigned port numbers are omitted, because the instance list shows them. */
function portsText({ container, portDefinitions = [], requirePorts }: Definition): string {
  const mapped = (container?.portMappings ?? []).map(({ name, containerPort }) =>
    name ? `${name} → ${containerPort}` : `${containerPort}`,
  );
  const own = portDefinitions.map(({ name = "", port }) => {
    const shown = name === "default" ? "" : name;
    return requirePorts ? [shown, port].filter(Boolean).join(" ") : shown;
  });
  return [...mapped, ...own].filter((port) => port !== "").join(", ");
}

/** Formats `rack UNLIKE r4` as "rack is not r4" if there is a text for the operator. */
export function constraintText(constraint: readonly string[]): string {
  const [field = "", operator = "", value = ""] = constraint;
  return messages.constraints[operator]?.(field, value) ?? constraint.join(" ");
}

function healthText({ protocol = "HTTP", path = "/", command, intervalSeconds = 60 }: HealthCheck): string {
  const what = command ? command.value : protocol.includes("HTTP") ? `GET ${path}` : protocol.replace("MESOS_", "");
  return messages.every(what, intervalSeconds);
}
