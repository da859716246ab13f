import { isComposeService, publishedPortsVariable } from "@mesolite/base";
import type { Environment } from "@mesolite/wire";
import type { App, EnvValue } from "../runspec/app/app.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import { secretName } from "../runspec/secret-uses.ts";
import { publishedPortsOf } from "../runspec/service/service-definition.ts";
import { secretReference } from "../secrets/secret-values.ts";

export interface TaskPlacement {
  readonly taskId: string;
  readonly host: string;
  readonly agentIp?: string | undefined;
  /** In the order of the app's ports. An entry is undefined if the port is not mapped to the host. */
  readonly hostPorts: readonly (number | undefined)[];
  /** The effective container ports, with 0 replaced by an actual port. Same order and length as `hostPorts`. */
  readonly containerPorts: readonly number[];
}

/** A label is exported as an environment variable only if its name and its value are both shorter than this. */
const maxLabelLength = 512;

/**
 * Returns the environment variables of a task. The app's own variables override the variables that Marathon adds. `prefix` is
 * prepended only to HOST and PORT*.
 */
export function environmentOf(
  app: App,
  place: TaskPlacement,
  prefix = "",
  enforceGroupRole?: boolean,
): Readonly<Record<string, string>> {
  const variables: Record<string, string> = { ...appVariables(app), MESOS_TASK_ID: place.taskId };
  if (enforceGroupRole !== undefined) variables["MARATHON_APP_ENFORCE_GROUP_ROLE"] = enforceGroupRole ? "TRUE" : "FALSE";
  for (const [name, value] of Object.entries(portVariables(app, place))) variables[prefix + name] = value;
  variables[`${prefix}HOST`] = place.host;
  if (isComposeService(app)) {
    variables[publishedPortsVariable] = publishedPortsOf(app).join(",");
    // Many images listen on HOST and PORT if they are set, and the agent's values are wrong inside a container.
    for (const name of ["HOST", "PORT"]) delete variables[prefix + name];
  }
  const own = Object.entries(app.env).filter((entry): entry is [string, string] => typeof entry[1] === "string");
  return own.length === 0 ? variables : { ...variables, ...Object.fromEntries(own) };
}

/**
 * Converts variables to a Mesos Environment.
 * @param own the variables that the definition itself sets. A variable in `own` that refers to a secret overrides the entry of the
 * same name in `variables`.
 */
export function wireEnvironment(
  variables: Readonly<Record<string, string>>,
  own: Readonly<Record<string, EnvValue>>,
  secrets: App["secrets"],
): Environment {
  const ofSecrets = Object.entries(own).flatMap(([name, value]) => {
    const secret = typeof value === "string" ? undefined : secretName(secrets, value.secret);
    return secret === undefined ? [] : [{ name, type: "SECRET" as const, secret: secretReference(secret) }];
  });
  const names = new Set(ofSecrets.map(({ name }) => name));
  const plain = Object.entries(variables).filter(([name]) => !names.has(name));
  return { variables: [...plain.map(([name, value]) => ({ name, value })), ...ofSecrets] };
}

/** Cached because the variables are the same for all tasks of an app, and there may be thousands. */
const variablesOfApps = new WeakMap<App, Readonly<Record<string, string>>>();

function appVariables(app: App): Readonly<Record<string, string>> {
  const known = variablesOfApps.get(app);
  if (known) return known;
  const image = app.container?.type === "DOCKER" ? app.container.docker?.image : undefined;
  const variables = {
    MESOS_TASK_ID: "",
    MARATHON_APP_ID: app.id,
    MARATHON_APP_VERSION: app.version,
    ...(image === undefined ? {} : { MARATHON_APP_DOCKER_IMAGE: image }),
    MARATHON_APP_RESOURCE_CPUS: decimal(app.cpus),
    MARATHON_APP_RESOURCE_MEM: decimal(app.mem),
    MARATHON_APP_RESOURCE_DISK: decimal(app.disk),
    MARATHON_APP_RESOURCE_GPUS: String(app.gpus),
    ...labelVariables(app.labels),
  };
  variablesOfApps.set(app, variables);
  return variables;
}

/** Formats an amount with a decimal point, as in "32.0". */
export function decimal(value: number): string {
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

export function labelVariables(given: App["labels"]): Record<string, string> {
  const labels = Object.entries(given)
    .filter(([name, value]) => name.length < maxLabelLength && value.length < maxLabelLength)
    .map(([name, value]) => [name.replace(/[^a-zA-Z0-9_]+/g, "_").toUpperCase(), value] as const);
  return {
    MARATHON_APP_LABELS: labels.map(([name]) => name).join(" "),
    ...Object.fromEntries(labels.map(([name, value]) => [`MARATHON_APP_LABEL_${name}`, value])),
  };
}

/**
 * Returns PORTn, PORT, PORTS, PORT_<requested port> and PORT_<NAME>. Each holds the host port if there is one, otherwise the
 * container port.
 */
function portVariables(app: App, place: TaskPlacement): Record<string, string> {
  const ports = portsOf(app);
  if (ports.length === 0) return {};
  const variables: Record<string, string> = {};
  ports.forEach((port, i) => {
    const effective = String(place.hostPorts[i] ?? place.containerPorts[i] ?? 0);
    const requested = port.containerPort ?? port.servicePort;
    variables[`PORT${i}`] = effective;
    variables[`PORT_${requested === 0 ? effective : requested}`] = effective;
    if (port.name !== undefined) variables[`PORT_${port.name.toUpperCase()}`] = effective;
  });
  const assigned = ports.flatMap(
    (port, i) => place.hostPorts[i] ?? (port.containerPort === 0 ? (place.containerPorts[i] ?? []) : []),
  );
  if (assigned[0] !== undefined) variables["PORT"] = String(assigned[0]);
  variables["PORTS"] = assigned.join(",");
  return variables;
}
