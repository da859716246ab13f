set -eua
PATRONI_NAME=$(uname -n) # PROJECT-db-N, which the other members can resolve
PATRONI_RESTAPI_CONNECT_ADDRESS=$PATRONI_NAME:8008
PATRONI_POSTGRESQL_CONNECT_ADDRESS=$PATRONI_NAME:5432
PATRONI_SUPERUSER_PASSWORD=$(cat /run/secrets/password)
PATRONI_REPLICATION_PASSWORD=$(cat /run/secrets/replication-password)
(umask 077; echo "primary:*:*:postgres:$PATRONI_SUPERUSER_PASSWORD" > ~/.pgpass) # for "psql -h primary"

# Patroni's recovery of a crashed primary appends to the log. After a restore, a standby may have other records at that position, and
# could never follow. A replay as a standby appends nothing.
data=/data/postgres
has_crashed() { pg_controldata $data 2> /dev/null | grep -qE 'state: +in (production|crash recovery)'; }
if has_crashed && [ ! -e $data/backup_label ]; then
  rm -f $data/postmaster.pid
  : > $data/standby.signal
  postgres -D $data -c listen_addresses= -c hot_standby=off &
  while has_crashed && kill -0 $!; do sleep 0.2; done
  kill -INT $! && wait $! || true
fi

exec patroni /patroni.yaml
