import type { appFields, Infer, Parsed } from "@mesolite/api";
import type { Pod } from "../pod/pod.ts";

export type {
  AppCheck,
  AppVolume as Volume,
  Artifact,
  Container,
  DockerImage,
  EnvValue,
  HealthCheck,
  Labels,
  Network,
  PersistentVolume,
  PortDefinition,
  PortMapping,
  Protocol,
  ReadinessCheck,
  ResourceAmounts,
  UnreachableStrategy,
  UpgradeStrategy,
  VersionInfo,
} from "@mesolite/api";

/**
 * An app after normalisation: deprecated fields are converted, defaults are filled in and IDs are absolute. It is stored in this form. Lists
 * that may be empty are always present here, and `appToJson` omits the empty ones as Marathon does.
 */
export interface App extends Infer<typeof appFields> {
  /** Present if this app represents a pod: see `podAsApp`. */
  readonly pod?: Pod;
  /** Set if this app represents a run of a job that may use revocable CPUs. */
  readonly revocable?: true;
  /** Set if this app represents a run of a job with `run.app`: the ID of that app. */
  readonly runOf?: string;
  /** Set if this app represents a run of a job in the group of a Compose project. */
  readonly isInProject?: true;
  /** Set if the project's networks have replaced the host network of that job. */
  readonly hasProjectNetworks?: true;
  /**
   * The policy's default user when the definition was accepted, if the definition leaves its user to the policy. It is stored but
   * not shown. A definition that predates its policy has none and keeps its user, and one that outlives it does not become root.
   */
  readonly defaultUser?: string | undefined;
}

/** An app or an update as a client sent it: every field is optional, and deprecated fields are included. */
export type RawApp = Parsed<typeof appFields>;
export type RawContainer = NonNullable<RawApp["container"]>;
export type RawPortMapping = NonNullable<RawContainer["portMappings"]>[number];
export type RawHealthCheck = NonNullable<RawApp["healthChecks"]>[number];
export type RawReadinessCheck = NonNullable<RawApp["readinessChecks"]>[number];
export type RawCheck = NonNullable<RawApp["check"]>;
