"""Runs in each task of a gang. Rank 0 runs mpirun, and the others run the daemons that it would otherwise start with ssh."""
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

RANK, SIZE = int(os.environ["MARATHON_JOB_RANK"]), int(os.environ["MARATHON_JOB_SIZE"])
FIRST = (os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]))
STATE = Path(os.environ["MESOS_SANDBOX"], ".mpi")


def lead():
    shell = STATE / "shell"
    shell.write_text(f'#!/bin/sh\nhost=$1; shift; echo "$@" > "{STATE}/$host"\n')
    shell.chmod(0o755)
    server = socket.create_server(("", FIRST[1]), backlog=SIZE)
    connections = [server.accept()[0] for _ in range(1, SIZE)]
    server.close()
    for connection in connections:
        pipe = STATE / f"rank-{int(connection.makefile().readline())}"
        os.mkfifo(pipe)
        threading.Thread(target=lambda to, source: to.sendall(source.read_bytes()), args=(connection, pipe), daemon=True).start()
    # Unlike --host, a file also works if the host name is an address, as on a network.
    hosts = STATE / "hosts"
    hosts.write_text("localhost slots=1\n" + "".join(f"rank-{rank} slots=1\n" for rank in range(1, SIZE)))
    # The daemons check that the first word of the agent is a program on their machine, and must stay in the foreground.
    launcher = ["--mca", "plm_rsh_agent", f"env {shell}", "--mca", "plm_rsh_no_tree_spawn", "1", "--leave-session-attached"]
    # Each daemon resolves the directory to its own.
    placement = ["--default-hostfile", hosts, "--do-not-resolve", "--bind-to", "none", "--wdir", "/proc/self/cwd"]
    return subprocess.call(["mpirun", "--allow-run-as-root", "-n", str(SIZE), *launcher, *placement, *sys.argv[1:]])


def follow():
    # Rank 0 may still be downloading. If it fails, Marathon stops this task.
    while True:
        try:
            connection = socket.create_connection(FIRST, timeout=5)
            break
        except OSError:
            time.sleep(0.3)
    connection.settimeout(None)
    connection.sendall(f"{RANK}\n".encode())
    status = subprocess.call(connection.makefile().readline(), shell=True)
    if status != 0:
        time.sleep(10)  # Lets mpirun report the cause first.
    return status


STATE.mkdir()
# The tasks have no memory in common, even on one machine.
os.environ.setdefault("OMPI_MCA_btl", "self,tcp")
os.environ.update(OMPI_MCA_orte_keep_fqdn_hostnames="1", SHELL="/bin/sh")
if FIRST[0].startswith("127."):
    os.environ.update(OMPI_MCA_btl_tcp_if_include="lo", OMPI_MCA_oob_tcp_if_include="lo")
sys.exit(lead() if RANK == 0 else follow())
