#!/usr/bin/env node
// The replacement for ssh that Open MPI calls as `remote-shell HOST COMMAND...`. It sends the command to mpirun.mjs, which runs
// it as a task, and exits when that task does.
import { connect } from "node:net";

const [host, ...command] = process.argv.slice(2);
const job = connect(process.env.MESOS_MPI_SOCKET);
job.write(`${JSON.stringify({ host, command: command.join(" ") })}\n`);
job.on("data", (status) => process.exit(Number(status)));
job.on("error", () => process.exit(1));
job.on("close", () => process.exit(1));
