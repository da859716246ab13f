// Counts the serial round trips of a command: NODE_OPTIONS=--require=THIS_FILE ROUND_TRIPS=OUTPUT_FILE mesolite ...
// A request takes one, and a new connection two more, for TCP and TLS. The responses are delivered in the order in which they would
// arrive over a slow link, so the count does not depend on the speed of the servers.
const { writeFileSync } = require("node:fs");
const http = require("node:http");

const { request } = http;
const pending = new Set();
const lines = [];
let now = 0;

http.request = (...args) => {
  const sent = request(...args);
  // A tunnel through Marathon adds two round trips, which are not counted.
  if (sent.method === "CONNECT") return sent;
  const entry = { due: now + (sent.reusedSocket ? 1 : 3) };
  const line = `${now} ${entry.due} ${sent.method} ${sent.getHeader("host")}${sent.path}\n`;
  const emit = sent.emit.bind(sent);
  pending.add(entry);
  sent.emit = (event, ...values) => {
    if (event !== "response") return emit(event, ...values);
    entry.deliver = () => {
      lines.push(line);
      emit(event, ...values);
    };
    advance();
    return true;
  };
  return sent.once("close", () => entry.deliver || (pending.delete(entry) && advance()));
};
require("node:module").syncBuiltinESMExports();

let pause;
function advance() {
  const due = Math.min(...[...pending].map((entry) => entry.due));
  const next = [...pending].filter((entry) => entry.due === due);
  if (pause || next.length === 0 || !next.every(({ deliver }) => deliver)) return;
  now = due;
  // The command sends its next requests in this time.
  pause = setTimeout(() => {
    pause = undefined;
    advance();
  }, 50);
  for (const entry of next) if (pending.delete(entry)) entry.deliver();
}

process.on("exit", () => writeFileSync(process.env.ROUND_TRIPS, lines.join("")));
