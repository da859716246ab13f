import { chmodSync, lstatSync, rmSync } from "node:fs";
import type { RequestListener } from "node:http";
import { type HttpListening, listenHttp } from "@mesolite/net";
import { StartError } from "@mesolite/service";

const executorApi = /\/api\/v1\/executor\/?(\?|$)/;
const bothApis = /\/api\/v1(\/executor)?\/?(\?|$)/;

/**
 * A unix socket by which executors reach their agent, also from a network that doesn't lead to it. It has the executor API alone.
 * @param isForAll tasks run as other users than the agent, who must be let in
 * @param hasOperatorApi that one, too, where it asks who somebody is: for containers within an executor's own
 */
export async function openExecutorSocket(
  path: string,
  isForAll: boolean,
  hasOperatorApi: boolean,
  listener: RequestListener,
): Promise<HttpListening> {
  const served = hasOperatorApi ? bothApis : executorApi;
  const left = lstatSync(path, { throwIfNoEntry: false });
  if (left && !left.isSocket())
    throw new StartError(`agent: --domain_socket_location=${path} already exists and is not a socket`);
  rmSync(path, { force: true }); // Of an agent that was killed.
  const ofExecutors: RequestListener = (request, response) => {
    if (served.test(request.url ?? "")) return listener(request, response);
    response
      .writeHead(404, { "Content-Type": "text/plain" })
      .end(`Only /api/v1/executor${hasOperatorApi ? " and /api/v1 are" : " is"} served here\n`);
  };
  try {
    const listening = await listenHttp({ port: 0, socketPath: path, listener: ofExecutors, allowsSilentConnections: true });
    chmodSync(path, isForAll ? 0o666 : 0o600);
    return listening;
  } catch (error) {
    throw new StartError(`agent: cannot listen on --domain_socket_location=${path}: ${(error as Error).message}`);
  }
}
