/** The TCP ports of well-known images, by the last segment of the image name. A change restarts the affected services. */
const table: readonly (readonly [ports: readonly number[], names: string])[] = [
  [[5432], "postgres postgresql postgis pgvector pgvecto-rs pgautoupgrade timescaledb timescaledb-ha"],
  [[3306], "mysql mysql-server mariadb percona percona-server"],
  [[1433], "mssql/server azure-sql-edge"],
  [[26257], "cockroach"],
  [[6379], "redis redis-stack redis-stack-server redismod valkey keydb dragonfly"],
  [[11211], "memcached"],
  [[27017], "mongo mongodb mongodb-community-server ferretdb"],
  [[5984], "couchdb"],
  [[9042], "cassandra scylla"],
  [[7474, 7687], "neo4j"],
  [[8123, 9000], "clickhouse clickhouse-server"],
  [[8086], "influxdb"],
  [[9200], "elasticsearch opensearch"],
  [[8983], "solr"],
  [[7700], "meilisearch"],
  [[6333, 6334], "qdrant"],
  [[5672], "rabbitmq"],
  [[4222], "nats"],
  [[1883], "eclipse-mosquitto"],
  [[9092], "kafka cp-kafka redpanda"],
  [[2181], "zookeeper cp-zookeeper"],
  [[2379], "etcd"],
  [[9000], "minio"],
  [[1025], "mailhog mailpit"],
  [[9090], "prometheus"],
  [[9093], "alertmanager"],
  [[9100], "node-exporter"],
  [[3000], "grafana gotenberg"],
  [[3100], "loki"],
  [[80], "nginx httpd caddy"],
];

const portsByName = new Map(table.flatMap(([ports, names]) => names.split(" ").map((name) => [name, ports] as const)));

export function imagePortsOf(image: string): readonly number[] {
  const [, repository = "", tag = ""] = /^([^@]*?)(?::([^:/@]*))?(?:@.*)?$/.exec(image) ?? [];
  const segments = repository.split("/");
  if (/(^|-)fpm($|-)/.test(tag)) return [9000]; // The PHP-FPM variant of an image such as php, wordpress or nextcloud.
  return portsByName.get(segments.slice(-2).join("/")) ?? portsByName.get(segments.at(-1) ?? "") ?? [];
}
