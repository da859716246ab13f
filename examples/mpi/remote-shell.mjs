#!/usr/bin/env node
// The replacement for ssh that Open MPI calls as `remote-shell.mjs HOST COMMAND...`. It sends the command to mpirun.mjs, which
// passes it to the host's task, and exits when that task does.
import { once } from "node:events";
import { request } from "node:http";
import { text } from "node:stream/consumers";

const [host, ...command] = process.argv.slice(2);
const call = request(`${process.env.MESOS_MPI_URL}/${host}/command`, { method: "POST", agent: false });
const status = await once(call.end(command.join(" ")), "response")
  .then(([response]) => text(response))
  .catch(() => "1");
process.exit(status === "0" ? 0 : 1);
