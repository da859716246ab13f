import type { HealthCheck } from "@mesolite/api";
import { shellWord } from "@mesolite/base";
import type { Project } from "./load-project.ts";
import { booleanOf, countOf, field, optionalField, secondsOf, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";

export type CommandCheck = Partial<HealthCheck> & { readonly command: { readonly value: string } };

/**
 * The images of these databases initialize their files with a temporary server, which passes the usual checks. Frequent checks
 * would find it, and start the dependants too early, so these checks keep Docker's timing.
 */
const databaseClient = /\b(pg_isready|psql|mysql|mariadb|mongo|clickhouse|influx)/;

/**
 * Merges the `healthcheck` of a service with the `HEALTHCHECK` of its image, key by key.
 * @returns false if the check is disabled
 * @throws InvalidValue
 */
export function healthCheckOf(service: Node, appId: string, { cluster, problems }: Project): CommandCheck | false | undefined {
  const check = field(service, "healthcheck");
  if (optionalField(check, "disable", booleanOf)) return false;
  refuseOtherKeys(check, ["test", "interval", "timeout", "retries", "start_period", "start_interval", "disable"], problems);
  const image = cluster?.images.get(appId)?.image;
  const inherited = image?.healthCheck;
  const [kind, ...words] = optionalField(check, "test", testOf) ?? inherited?.test ?? [];
  if (kind === undefined && check && cluster && !image)
    problems.warn(check, 'ignored, because the HEALTHCHECK of the image is unknown; add "test"');
  if (kind === undefined) return undefined;
  if (kind === "NONE") return false;
  // As in Docker, 0 selects the value of the image, and then the default.
  const seconds = (key: string, ofImage = 0): number | undefined =>
    optionalField(check, key, secondsOf) || Math.ceil(ofImage) || undefined;
  const intervalSeconds = seconds("interval", inherited?.intervalSeconds) ?? 30;
  const startPeriod = seconds("start_period", inherited?.startPeriodSeconds);
  const startInterval = Math.min(seconds("start_interval") ?? 5, intervalSeconds);
  const retries = optionalField(check, "retries", countOf) || inherited?.retries || 3;
  // Marathon runs `exec` with quoted words without a shell, which some images lack.
  const value = (kind === "CMD" ? ["exec", ...words.map(shellWord)] : words).join(" ");
  return {
    protocol: "COMMAND",
    command: { value },
    intervalSeconds,
    timeoutSeconds: seconds("timeout", inherited?.timeoutSeconds) ?? 30,
    maxConsecutiveFailures: retries,
    delaySeconds: 0,
    startIntervalSeconds: databaseClient.test(value) ? (startPeriod ? startInterval : intervalSeconds) : 0.5,
    // Docker reports a container as starting until its retries are used up.
    gracePeriodSeconds: Math.min((startPeriod ?? 0) + retries * intervalSeconds, 2 ** 31 - 1),
    keepUntilHealthy: true,
  };
}

/** An empty list selects the test of the image. */
function testOf(node: Node): readonly string[] | undefined {
  const test = node.kind === "list" ? node.items.map(textOf) : ["CMD-SHELL", textOf(node)];
  const [kind] = test;
  if (kind === undefined) return undefined;
  if (kind === "NONE" || ((kind === "CMD" || kind === "CMD-SHELL") && test.length > 1)) return test;
  throw new InvalidValue(node, "expected a string, [NONE], or a list of CMD or CMD-SHELL and a command");
}
