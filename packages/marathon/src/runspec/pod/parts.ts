/** Schemas of the objects inside a pod, as clients may send them. What they leave out has its default at once: a pod is always sent whole. */
import { z } from "zod";
import { linuxInfo } from "../linux-info.ts";
import {
  anyPort,
  artifact,
  envValue,
  labels,
  natural,
  oneOf,
  path,
  resourceLimits,
  upgradeStrategy,
  scheme,
  unreachableStrategy,
} from "../values.ts";
import type { UnreachableStrategy, UpgradeStrategy } from "../app/app-parts.ts";
import { persistent } from "../app/parts.ts";
import type { Constant } from "../field.ts";

const name = z
  .string()
  .min(1)
  .max(63)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/);
const text = z.string().min(1);
const positive = z.number().min(0.001);

export const environment = z.record(z.string().regex(/^[a-zA-Z_][a-zA-Z0-9_]{0,253}$/), envValue);

const endpoint = z.object({
  name,
  containerPort: anyPort.min(1).optional(),
  hostPort: anyPort.optional(),
  /** Any names, for service discovery. See `transportsOf` for the port mappings. */
  protocol: z
    .array(z.preprocess((given) => (typeof given === "string" ? given.toLowerCase() : given), name))
    .min(1)
    .default(["tcp"]),
  labels: labels.default({}),
  networkNames: z.array(name).optional(),
});

const command = z.object({ shell: text.optional(), argv: z.array(z.string()).min(1).optional() });
const probes = z.object({
  http: z.object({ endpoint: name, path: path.optional(), scheme: scheme.default("HTTP") }).optional(),
  tcp: z.object({ endpoint: name }).optional(),
  exec: z.object({ command }).optional(),
  intervalSeconds: natural.default(60),
  timeoutSeconds: natural.default(20),
  delaySeconds: natural.default(15),
});

export const container = z.object({
  name,
  exec: z.object({ command, overrideEntrypoint: z.boolean().optional() }).optional(),
  resources: z.object({
    cpus: positive.default(1),
    mem: positive.default(128),
    disk: z.number().min(0).default(0),
    gpus: natural.default(0),
  }),
  resourceLimits: resourceLimits.optional(),
  endpoints: z.array(endpoint).default([]),
  linuxInfo: linuxInfo.optional(),
  image: z
    .object({
      kind: oneOf(["DOCKER"]),
      id: path,
      pullConfig: z.object({ secret: text }).optional(),
      forcePull: z.boolean().optional(),
      labels: labels.optional(),
    })
    .optional(),
  environment: environment.default({}),
  user: z.string().optional(),
  healthCheck: probes.extend({ gracePeriodSeconds: natural.default(300), maxConsecutiveFailures: natural.default(3) }).optional(),
  check: probes.optional(),
  volumeMounts: z.array(z.object({ name, mountPath: path, readOnly: z.boolean().optional() })).default([]),
  artifacts: z.array(artifact).default([]),
  labels: labels.default({}),
  lifecycle: z.object({ killGracePeriodSeconds: z.number().min(0).optional() }).optional(),
  tty: z.boolean().optional(),
});

/** Without `host`, `persistent` and `secret` it lives as long as its instance. */
export const volume = z.object({
  name,
  host: text.optional(),
  persistent: persistent.optional(),
  secret: text.optional(),
});

export const scaling = z.object({ kind: oneOf(["fixed"]), instances: natural.default(1) });

export const scheduling = z.object({
  backoff: z
    .object({
      backoff: z.number().min(0).default(1),
      backoffFactor: z.number().min(0).default(1.15),
      maxLaunchDelay: z.number().min(0).default(300),
    })
    .prefault({}),
  upgrade: upgradeStrategy.optional(),
  placement: z
    .object({
      constraints: z
        .array(
          z.object({
            fieldName: text,
            operator: oneOf(["UNIQUE", "CLUSTER", "GROUP_BY", "LIKE", "UNLIKE", "MAX_PER", "IS"]),
            value: z.string().optional(),
          }),
        )
        .default([]),
      acceptedResourceRoles: z.array(z.string()).default([]),
    })
    .prefault({}),
  killSelection: oneOf(["YOUNGEST_FIRST", "OLDEST_FIRST"]).default("YOUNGEST_FIRST"),
  unreachableStrategy: unreachableStrategy.optional(),
});

export type PodContainer = Constant<z.output<typeof container>>;
export type Endpoint = PodContainer["endpoints"][number];
export type PodVolume = Constant<z.output<typeof volume>>;
export interface Scheduling extends Omit<Constant<z.output<typeof scheduling>>, "upgrade" | "unreachableStrategy"> {
  readonly upgrade: UpgradeStrategy;
  readonly unreachableStrategy: UnreachableStrategy;
}
