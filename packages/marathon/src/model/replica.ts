/** A replica of a Compose service. It outlives its instances, because programs such as RabbitMQ store data under their host name. */
export interface Replica {
  /** Starts at 1. */
  readonly number: number;
  readonly hostName: string;
  /** The machine that it last ran on, if the service has host data or runs on every agent. */
  readonly host?: string | undefined;
}

/** The stored names of a service. A service has no record if it has no data and only the default names. */
export interface ReplicaRecord {
  readonly appId: string;
  /** A service with N instances runs the first N. */
  readonly replicas: readonly Replica[];
  /** The named volumes, external volumes and host paths that the service writes to. A renamed service is recognized by them. */
  readonly data: readonly string[];
  /** The image's repository and the start of the command, which distinguish the services that share a volume. */
  readonly image?: string | undefined;
  readonly command?: string | undefined;
  /** Set from the removal of the service until its next launch. */
  readonly removedAtMs?: number | undefined;
}

/** A replica that has written to a volume. Copies and backups carry it along with the data. */
export interface VolumeWriter extends Pick<Replica, "number" | "hostName"> {
  /** The last segment of the app's ID. */
  readonly service: string;
}
