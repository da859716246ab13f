import { err, ok, type Result } from "@mesolite/base";
import { heapLimitMiB } from "@mesolite/service";

export interface ZooKeeperFlags {
  /** An additional client port without TLS, for clients such as libmesos. */
  readonly plainPort?: number;
  /** The maximum size of the JVM's heap. */
  readonly heapMiB: number;
}

const ranges = { plain_port: [1, 65_535], heap_mb: [64, 1_048_576] } as const;
/** Eight times the live heap with 1,000,000 instances. */
const maxDefaultHeapMiB = 8192;

/**
 * Returns a quarter of the machine's memory, which is a third of the other daemons' limit, and at least 1 GiB. The JVM cannot raise
 * its limit while it runs, and takes only the memory that it needs.
 */
export function defaultHeapMiB(memoryBytes?: number): number {
  return Math.min(Math.max(1024, (heapLimitMiB(memoryBytes) ?? 0) / 3), maxDefaultHeapMiB);
}

/** Parses the operator's flags for ZooKeeper, in the form `--NAME=VALUE` or `--NAME VALUE`. */
export function parseZooKeeperFlags(args: readonly string[]): Result<ZooKeeperFlags> {
  const values: Partial<Record<keyof typeof ranges, number>> = {};
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, name = arg, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (name !== "plain_port" && name !== "heap_mb") {
      return err(`unknown flag --zookeeper.${name}; ZooKeeper has --zookeeper.plain_port and --zookeeper.heap_mb`);
    }
    const text = inline ?? rest.shift() ?? "";
    const [min, max] = ranges[name];
    if (!/^\d+$/.test(text) || Number(text) < min || Number(text) > max) {
      return err(`--zookeeper.${name} must be a whole number from ${min} to ${max}, not "${text}"`);
    }
    values[name] = Number(text);
  }
  return ok({
    heapMiB: values.heap_mb ?? defaultHeapMiB(),
    ...(values.plain_port === undefined ? {} : { plainPort: values.plain_port }),
  });
}
