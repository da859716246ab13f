"""Runs one Cassandra node as a Marathon task. Instance N of /cassandra has the DNS name N.cassandra.mesolite.internal."""
import os
import shutil
import socket
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from glob import glob
from pathlib import Path

from check import ADDRESS, CQL_PORT, MEMBER, WAITING, select

# A node without data listens on this port while it waits to start.
EMPTY_PORT = 7002
MAX_NODES = 32
MAX_WAIT_SECONDS = 180
# Cassandra uses the internals of these packages, which Java 17 encapsulates by default.
OPENED_PACKAGES = {
    "java.base": """java.io java.lang java.lang.reflect java.nio java.util java.util.concurrent java.util.concurrent.atomic
        jdk.internal.loader jdk.internal.misc jdk.internal.module jdk.internal.ref jdk.internal.reflect sun.nio.ch""",
    "java.management": "com.sun.jmx.remote.security",
    "java.management.rmi": "com.sun.jmx.remote.internal.rmi",
    "java.rmi": "sun.rmi.registry sun.rmi.server",
}

env = os.environ
number = int(env["MARATHON_APP_INSTANCE_NUMBER"])
domain = ".".join(reversed(env["MARATHON_APP_ID"].split("/"))) + "mesolite.internal"
# The rack records the instance number in the ring, so that a replacement can find the node that it replaces.
rack = f"instance-{number}"
# JMX listens on 127.0.0.1, which the nodes share under "mesolite up" without root.
jmx_port = 7199 + number


class NotYet(Exception):
    """The node cannot start now. The message is the reason."""


def main():
    # Cassandra 5.0 cannot run on Java 24 or later, so it prefers an older one that is installed.
    older = [*glob("/usr/lib/jvm/*-17*/bin"), *glob("/usr/lib/jvm/*-21*/bin")]
    env["PATH"] = os.pathsep.join([*older, env["PATH"]])
    if shutil.which("java") is None:
        sys.exit(f"Java is not installed on {env['HOST']}. Install Java 17 on every agent.")
    address = ADDRESS
    retry(lambda: resolve(number), 15)
    with ExitStack() as stack:
        if not MEMBER.exists() and not Path("data/data").exists():
            # An open port proves that this node has no data. A node that does not respond might have some.
            stack.enter_context(socket.create_server((address, EMPTY_PORT), backlog=1024))
        seeds, replaced = retry(lambda: choose_start(address), MAX_WAIT_SECONDS)
    configure(address, seeds)
    if os.fork() == 0:
        follow_members(address, seeds)
    run_cassandra(replaced)


def retry(attempt, seconds):
    """Repeats `attempt` while it raises NotYet, and exits with the reason when the time is over."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            result = attempt()
            WAITING.unlink(missing_ok=True)
            return result
        except NotYet as reason:
            if time.monotonic() > deadline:
                sys.exit(str(reason))
            if not WAITING.exists() or WAITING.read_text() != str(reason):
                print(reason, file=sys.stderr)
                WAITING.write_text(str(reason))
            time.sleep(1)


def resolve(instance):
    """Returns the instance's address, or None if there is no such instance."""
    name = f"{instance}.{domain}"
    try:
        return socket.gethostbyname(f"{name}.")
    except socket.gaierror as error:
        if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA) and instance != number:
            return None
        raise NotYet(
            f'Cannot resolve {name} on {env["HOST"]}. Run the agent and "mesolite dns" as root, '
            "or forward the domain to the DNS server."
        ) from error


def other_instances():
    """Returns the addresses of the other instances, by number."""
    return {other: found for other in range(MAX_NODES) if other != number and (found := resolve(other))}


def choose_start(address):
    """Returns the addresses of the seeds, and the address of the node to replace or None."""
    others = other_instances()
    if MEMBER.exists():
        return [address, *others.values()], None

    # A node that is its own seed does not copy data from the others, so a joining node lists only the others.
    rings = {other: ring for other in others if (ring := peers_of(others[other])) is not None}
    if rings:
        replaced = next((peer["peer"] for ring in rings.values() for peer in ring if peer["rack"] == rack), None)
        earlier = [other for other in others if other < number and other not in rings]
        if replaced is None and earlier:
            raise NotYet(f"Waiting for node {earlier[0]}, because new nodes join one at a time.")
        print(f"Replacing the node at {replaced}." if replaced else "Joining the cluster.", flush=True)
        return [others[other] for other in rings], replaced

    if number != 0:
        raise NotYet("Waiting for another node to accept queries, because this node has not joined a cluster yet.")
    if not others:
        raise NotYet("Waiting for a second instance. A new cluster needs at least two, on different agents.")
    for other, found in others.items():
        if not is_empty(found):
            raise NotYet(f"Waiting for node {other} at {found}. It may have data, so this node does not create a new cluster.")
    print("Creating a new cluster, because no node has data.", flush=True)
    MEMBER.touch()
    return [address], None


def peers_of(address):
    """Returns the other nodes in a node's ring, or None if the node does not accept queries."""
    try:
        return select(address, "peer, rack FROM system.peers_v2")
    except OSError:
        return None


def is_empty(address):
    try:
        socket.create_connection((address, EMPTY_PORT), timeout=5).close()
        return True
    except OSError:
        return False


def follow_members(address, seeds):
    """
    Adds each new instance to the seeds of the running node, until the task ends. A replacement with its predecessor's address
    receives gossip only from nodes that list it as a seed. Without that, it fails with "Unable to contact any seeds".
    """
    while True:
        time.sleep(5)
        with suppress(NotYet):
            members = [address, *other_instances().values()]
            if set(members) <= {address, *seeds} or not MEMBER.exists() or peers_of(address) is None:
                continue
            configure(address, members)
            nodetool = java_command("org.apache.cassandra.tools.NodeTool", ["-Xmx64m", "-XX:TieredStopAtLevel=1"])
            if subprocess.run([*nodetool, "-p", str(jmx_port), "reloadseeds"], check=False).returncode == 0:
                seeds = members


def configure(address, seeds):
    Path("cassandra-rackdc.properties").write_text(f"dc=datacenter1\nrack={rack}\n")
    Path("cassandra.yaml").write_text(f"""\
cluster_name: {domain}
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: GossipingPropertyFileSnitch
num_tokens: 16
commitlog_sync: periodic
commitlog_sync_period: 10s
listen_address: {address}
rpc_address: {address}
native_transport_port: {CQL_PORT}
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "{",".join(seeds)}"
""")
    # Errors also go to stderr, whose last lines "mesolite explain" shows.
    Path("logback.xml").write_text("""\
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %-5level %logger{0}: %msg%n</pattern></encoder>
  </appender>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>ERROR</level></filter>
    <encoder><pattern>%d %-5level %logger{0}: %msg %ex{0}%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="out"/><appender-ref ref="err"/></root>
</configuration>
""")


def run_cassandra(replaced):
    sandbox = Path.cwd()
    properties = {
        "cassandra.config": (sandbox / "cassandra.yaml").as_uri(),
        "cassandra.storagedir": sandbox / "data",
        "cassandra.jmx.local.port": jmx_port,
        # Without this property, Cassandra closes stdout and stderr.
        "cassandra-foreground": "yes",
        # A few nodes need less time for gossip to settle than a large ring.
        "cassandra.skip_wait_for_gossip_to_settle": 0,
        "cassandra.ring_delay_ms": 10000,
        "cassandra.broadcast_interval_ms": 10000,
        # Java 21 allows a security manager only on request.
        "java.security.manager": "allow",
        **({"cassandra.replace_address_first_boot": replaced} if replaced else {}),
    }
    options = [*env["JAVA_OPTS"].split(), *(f"-D{name}={value}" for name, value in properties.items())]
    os.execvp("java", java_command("org.apache.cassandra.service.CassandraDaemon", options))


def java_command(main_class, options):
    opens = [f"--add-opens={module}/{name}=ALL-UNNAMED" for module, names in OPENED_PACKAGES.items() for name in names.split()]
    # Files in the sandbox are removed with the task.
    directories = [f"-Djava.io.tmpdir={Path.cwd()}", f"-Duser.home={Path.cwd()}"]
    return ["java", *options, *opens, *directories, "-XX:+ExitOnOutOfMemoryError", "-cp", ".:cassandra/*", main_class]


main()
