set -eua
PATRONI_NAME=$(uname -n) # PROJECT-db-N, which the other members can resolve
PATRONI_RESTAPI_CONNECT_ADDRESS=$PATRONI_NAME:8008
PATRONI_POSTGRESQL_CONNECT_ADDRESS=$PATRONI_NAME:5432
PATRONI_SUPERUSER_PASSWORD=$(cat /run/secrets/password)
PATRONI_REPLICATION_PASSWORD=$(cat /run/secrets/replication-password)
(umask 077; echo "primary:*:*:postgres:$PATRONI_SUPERUSER_PASSWORD" > ~/.pgpass) # for "psql -h primary"
exec patroni /patroni.yaml
