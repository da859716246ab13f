#!/bin/sh
# The launcher name that a source build of Apache Mesos uses.
exec "$(dirname "$(readlink -f "$0")")/mesos-slave" "$@"
