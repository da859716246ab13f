# Spark's scripts load this file. On a network, Spark starts executors with "--hostname 0.0.0.0", at which no other executor could
# fetch their data.
for word; do
  shift
  [ "$word" != 0.0.0.0 ] || word=$MESOS_CONTAINER_IP
  set -- "$@" "$word"
done
# Spark 3.5 cannot serialize functions on Python 3.15, so it uses the distribution's Python.
export PYSPARK_PYTHON="${PYSPARK_PYTHON:-/usr/bin/python3}"
# Spark 3.5 cannot run on Java 24 or later, so it prefers an older one that is installed.
if [ -z "${JAVA_HOME:-}" ]; then
  for home in /usr/lib/jvm/*-21* /usr/lib/jvm/*-17*; do [ ! -x "$home/bin/java" ] || export JAVA_HOME="$home"; done
fi
