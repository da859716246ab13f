import { ClientError } from "@mesolite/client";
import { required } from "../cluster/request.ts";
import { cleanText } from "../terminal/print.ts";

/** Waits for a request to the cluster API, whose error messages already name the remedy. @throws CommandError */
export function clusterRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, server, message }) =>
    code === "routeNotFound"
      ? `${server} has no cluster API. This command needs a cluster from "mesolite init"`
      : cleanText(message),
  );
}

/** Rethrows an error, unless it is of the kind that a restart of the masters causes. */
export function unlessTransient(error: unknown): undefined {
  if (error instanceof ClientError && (error.status < 400 || error.status >= 500)) return undefined;
  throw error;
}
