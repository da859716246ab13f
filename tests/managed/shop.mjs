// The two services of the Compose project in operations.test.ts. `db` stores orders in a file, and `web` reaches it by its bare name.
import { appendFileSync, readFileSync } from "node:fs";
import { createServer, get } from "node:http";

const orders = "/data/orders";

function db(request, response) {
  appendFileSync(orders, request.url.startsWith("/order/") ? `${request.url.slice("/order/".length)}\n` : "");
  response.end(readFileSync(orders));
}

function web(request, response) {
  if (request.url === "/crash") {
    console.error("fatal: the cart is corrupt");
    return response.end(() => process.exit(3));
  }
  get(`http://db:5432${request.url}`, (result) => result.pipe(response)).on("error", (error) =>
    response.writeHead(500).end(error.message),
  );
}

const isDb = process.argv[2] === "db";
createServer(isDb ? db : web).listen(isDb ? 5432 : 80, () => console.log(`${process.argv[2]} is listening`));
process.on("SIGTERM", () => process.exit(0));
