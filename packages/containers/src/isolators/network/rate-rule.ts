/** The `--egress_*` or `--ingress_*` flags for one direction, in bytes per second, and the container limits derived from them. */

export interface RateRule {
  /** `--*_rate_limit_per_container`. 0 and undefined mean no limit. */
  readonly perContainer?: number | undefined;
  /** `--*_rate_per_cpu`. "auto" means the link speed divided by the host's CPU count. */
  readonly perCpu?: number | "auto" | undefined;
  /** `--minimum_*_rate_limit` and `--maximum_*_rate_limit` clamp the rate computed from `perCpu`. */
  readonly minimum?: number | undefined;
  readonly maximum?: number | undefined;
  /** `--*_ceil_limit`: the rate that a container may reach above its limit while the link has spare capacity. */
  readonly ceiling?: number | undefined;
  /** `--*_burst`, in bytes. */
  readonly burst?: number | undefined;
}

export interface RateLimits {
  /** The upper limit of the container's guaranteed rate. */
  readonly limit: number;
  /** The rate that the container can never exceed. */
  readonly ceiling: number;
}

/** The default for `minimum`, the same as in Mesos. It ensures that a container can always reach its agent. */
const defaultMinimum = 125_000;

export function rateLimitsOf(rule: RateRule, cpus: number, link: { readonly speed: number; readonly cpus: number }): RateLimits {
  const limit = limitOf(rule, cpus, link.speed / link.cpus) ?? link.speed;
  const ceiling = rule.ceiling ?? limit;
  return { limit: Math.min(limit, ceiling, link.speed), ceiling: Math.min(ceiling, link.speed) };
}

function limitOf(
  { perContainer = 0, perCpu, minimum = defaultMinimum, maximum = Infinity }: RateRule,
  cpus: number,
  auto: number,
): number | undefined {
  if (perCpu !== undefined) return Math.min(maximum, Math.max(minimum, cpus * (perCpu === "auto" ? auto : perCpu)));
  return perContainer > 0 ? perContainer : undefined;
}
