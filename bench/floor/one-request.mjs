// The floor of `mesolite explain`: sends one request and prints the response.
import { get } from "node:http";

get(process.argv[2], (answer) => answer.pipe(process.stdout));
