/** Rotation limits for task logs: the defaults, the parameters of Mesos's logrotate module, and a task's overrides. */
import {
  type ContainerSpec,
  err,
  type LogStream,
  logStreams,
  maxRotatedFiles,
  ok,
  oneLine,
  parseBytes,
  type Result,
  splitLines,
} from "@mesolite/base";

export interface RotationLimits {
  /** Size at which the current file is rotated. */
  readonly maxBytes: number;
  /** Number of files that are kept besides the current one. */
  readonly rotatedFiles: number;
}

export type LogRotation = Readonly<Record<LogStream, RotationLimits>>;

export interface LoggerSettings {
  readonly rotation: LogRotation;
  /** Prefix of the environment variables with which a task overrides `rotation`. */
  readonly variablePrefix: string;
}

export interface WithWarnings<T> {
  readonly value: T;
  /** Settings that are accepted but have no effect. */
  readonly warnings: readonly string[];
}

const defaultLimits: RotationLimits = { maxBytes: 10 * 2 ** 20, rotatedFiles: 9 };

export const defaultLoggerSettings: LoggerSettings = {
  rotation: { stdout: defaultLimits, stderr: defaultLimits },
  variablePrefix: "CONTAINER_LOGGER_",
};

/** The lowest accepted rotation size. The logrotate module of Mesos also requires at least one memory page. */
const minFileBytes = 4096;

/** Applies the parameters of the logrotate module to the defaults. */
export function loggerSettingsOf(parameters: ReadonlyMap<string, string>): Result<WithWarnings<LoggerSettings>> {
  const applied = applyParameters(defaultLoggerSettings.rotation, (name) => ({ name, text: parameters.get(name) }));
  if (!applied.ok) return applied;
  const variablePrefix = parameters.get("environment_variable_prefix") ?? defaultLoggerSettings.variablePrefix;
  return ok({ ...applied.value, value: { rotation: applied.value.value, variablePrefix } });
}

/** Applies a task's environment variables to the agent's settings. */
export function taskRotationOf(
  { rotation, variablePrefix }: LoggerSettings,
  { environment, secretVariables = [] }: Pick<ContainerSpec, "environment" | "secretVariables">,
): Result<WithWarnings<LogRotation>> {
  return applyParameters(rotation, (parameter) => {
    const name = variablePrefix + parameter.toUpperCase();
    return { name, text: environment[name], isSecret: secretVariables.includes(name) };
  });
}

interface Setting {
  /** The parameter or variable name, as the operator or the task spelled it. */
  readonly name: string;
  readonly text: string | undefined;
  readonly isSecret?: boolean;
}

function applyParameters(base: LogRotation, lookUp: (parameter: string) => Setting): Result<WithWarnings<LogRotation>> {
  const rotation = { ...base };
  const warnings: string[] = [];
  for (const stream of logStreams) {
    const size = lookUp(`max_${stream}_size`);
    const options = lookUp(`logrotate_${stream}_options`);
    // Secrets are rejected because errors and warnings quote the value.
    const secret = [size, options].find(({ isSecret }) => isSecret);
    if (secret) return err(`${secret.name} cannot be a secret: set it to a plain value`);
    const maxBytes = size.text === undefined ? ok(base[stream].maxBytes) : parseSize(size.text);
    if (!maxBytes.ok) return err(`${size.name}: ${maxBytes.error}`);
    const directives = parseDirectives(options.text ?? "");
    if (!directives.ok) return err(`${options.name}: ${directives.error}`);
    const { rotatedFiles = base[stream].rotatedFiles, ignored } = directives.value;
    if (ignored.length > 0)
      warnings.push(`${options.name}: only "rotate COUNT" is supported; ignoring "${oneLine(ignored.join("; "), 200)}"`);
    rotation[stream] = { maxBytes: maxBytes.value, rotatedFiles };
  }
  return ok({ value: rotation, warnings });
}

function parseSize(text: string): Result<number> {
  const bytes = parseBytes(text.toUpperCase());
  if (bytes.ok && bytes.value >= minFileBytes && Number.isSafeInteger(bytes.value)) return bytes;
  return err(`expected a size of at least 4KB, such as "10MB" (units B, KB, MB, GB, TB), got "${oneLine(text, 40)}"`);
}

/** Parses logrotate directives, one per line. */
function parseDirectives(text: string): Result<{ readonly rotatedFiles?: number; readonly ignored: readonly string[] }> {
  const lines = splitLines(text).map((line) => line.trim());
  const rotate = lines.findLast(isRotate);
  const ignored = lines.filter((line) => line !== "" && !line.startsWith("#") && !isRotate(line));
  if (rotate === undefined) return ok({ ignored });
  const rotatedFiles = Number(/^rotate[\s=]+(\d+)$/.exec(rotate)?.[1]);
  if (rotatedFiles <= maxRotatedFiles) return ok({ rotatedFiles, ignored });
  return err(`expected "rotate COUNT" on its own line, with a count from 0 to ${maxRotatedFiles}, got "${oneLine(rotate, 40)}"`);
}

function isRotate(line: string): boolean {
  return /^rotate\b/.test(line);
}
