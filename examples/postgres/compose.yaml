# The project has the name of its directory. Clients connect to primary:5432.
x-common: &common
  build: image
  init: true
  restart: always
  networks: [members]
  environment: { PROJECT: "${COMPOSE_PROJECT_NAME}" }
  deploy: { replicas: 3 }
  x-mesolite: { constraints: [[hostname, UNIQUE]] }

# An update waits for each member's check. A member that fails it usually waits for another one, so a restart would not help.
x-check: &check { interval: 5s, start_period: 1m, start_interval: 2s, retries: 1000000 }

services:
  # Records which member is the primary, and which one has all its transactions.
  etcd:
    <<: *common
    command: sh /start-etcd.sh
    volumes: ["etcd:/data", "./start-etcd.sh:/start-etcd.sh:ro"]
    healthcheck: { <<: *check, test: etcdctl endpoint health }

  db:
    <<: *common
    command: sh /start-patroni.sh
    volumes: ["data:/data", "./start-patroni.sh:/start-patroni.sh:ro", "./patroni.yaml:/patroni.yaml:ro"]
    secrets: [password, replication-password]
    depends_on: { etcd: { condition: service_healthy } }
    mem_reservation: 512m
    shm_size: 256m
    stop_grace_period: 1m
    healthcheck:
      <<: *check
      test: psql -Atc "select not pg_is_in_recovery() or (select status = 'streaming' from pg_stat_wal_receiver)" | grep -q t

  primary:
    <<: *common
    command: haproxy -f /haproxy.cfg
    volumes: ["./haproxy.cfg:/haproxy.cfg:ro"]
    networks: [members, default]
    deploy: { replicas: 2 }
    healthcheck: { <<: *check, test: pg_isready -h 127.0.0.1 }

networks:
  members: { internal: true }

volumes:
  # Patroni fills an empty etcd again, whereas an old copy would name the wrong primary.
  etcd:
    x-mesolite: { perReplica: true, backup: { enabled: false } }
  # A longer pause would cause a failover.
  data:
    x-mesolite: { perReplica: true, backup: { maxPauseSeconds: 8 } }

secrets:
  password:
    x-mesolite: { generate: true }
  replication-password:
    x-mesolite: { generate: true }
