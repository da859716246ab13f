scope: postgres
etcd3: { host: "etcd:2379" }
restapi: { listen: "0.0.0.0:8008" }

bootstrap:
  initdb: [data-checksums]
  # These settings are copied to an empty etcd. To change them later, also run "patronictl edit-config".
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # A commit waits until a second machine has it on disk, even if no standby is left.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      parameters: { max_connections: 100, wal_keep_size: 1GB }

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /tmp/pgpass
  use_unix_socket: true
  use_pg_rewind: true
  basebackup: { checkpoint: fast }
  authentication:
    superuser: { username: postgres }
    replication: { username: replicator }
  pg_hba:
    - local all all peer
    - host all,replication all all scram-sha-256
  parameters:
    unix_socket_directories: /tmp
    shared_buffers: 128MB
    # Release the locks of a client whose machine has died.
    tcp_keepalives_idle: 10
    tcp_keepalives_interval: 5
    tcp_keepalives_count: 3
