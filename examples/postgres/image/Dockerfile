# Debian 12 has PostgreSQL 15, and Debian 13 has 17. Existing data needs an upgrade: see README.md.
FROM debian:12-slim
ENV PG_MAJOR=15
RUN apt-get update \
 && apt-get install -y --no-install-recommends postgresql-$PG_MAJOR patroni python3-etcd etcd-server etcd-client haproxy \
 && rm -rf /var/lib/apt/lists \
 && install -d -o postgres -g postgres /data
ENV PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH LANG=C.UTF-8 PGHOST=/tmp PGCONNECT_TIMEOUT=10 PATRONICTL_CONFIG_FILE=/patroni.yaml
USER postgres
