import type { ImageDetails } from "./container.ts";

type Fields = Readonly<Record<string, unknown>>;

/** @param config `Config` in an engine's description of an image, or `config` in an image's JSON. It is untrusted. */
export function imageDetailsOf(id: string, config: unknown): ImageDetails {
  const { Volumes, ExposedPorts, Healthcheck, Env } = fieldsOf(config);
  const variables = Array.isArray(Env) ? Env.filter((entry) => typeof entry === "string") : [];
  const postgresVersion = variables.findLast((entry) => /^PG_MAJOR=[\d.]{1,5}$/.test(entry))?.split("=")[1];
  const { Test, Interval, Timeout, StartPeriod, Retries } = fieldsOf(Healthcheck);
  const test = Array.isArray(Test) ? Test.filter((word) => typeof word === "string") : [];
  // Durations are in nanoseconds, and 0 selects the default.
  const amount = (value: unknown, unit: number): number | undefined =>
    typeof value === "number" && value > 0 ? value / unit : undefined;
  const healthCheck = {
    test,
    intervalSeconds: amount(Interval, 1e9),
    timeoutSeconds: amount(Timeout, 1e9),
    startPeriodSeconds: amount(StartPeriod, 1e9),
    retries: amount(Retries, 1),
  };
  return {
    id,
    volumes: Object.keys(fieldsOf(Volumes)).map(absolutePath),
    ports: Object.keys(fieldsOf(ExposedPorts)),
    ...(postgresVersion && { postgresVersion }),
    ...(test.length > 1 && { healthCheck }),
  };
}

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

function absolutePath(path: string): string {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

/** Many stateless images declare these volumes. They hold nothing that is worth tying a service to a machine. */
export function isScratchPath(path: string): boolean {
  return /^(\/var)?\/(tmp$|run(\/|$))/.test(path);
}

/** The name must never change, because it connects a service to its data. @param sha256 the hash of `path`, in hexadecimal */
export function anonymousVolumeName(path: string, sha256: string): string {
  const readable = path
    .slice(-24)
    .replace(/[^A-Za-z0-9]+/g, "-")
    .replace(/^-/, "");
  return `${readable}-${sha256.slice(0, 6)}`;
}
