# Spark's scripts load this file. On a network, Spark starts executors with "--hostname 0.0.0.0", at which no other executor could
# fetch their data.
for word; do
  shift
  [ "$word" != 0.0.0.0 ] || word=$MESOS_CONTAINER_IP
  set -- "$@" "$word"
done
