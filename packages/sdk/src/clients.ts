/** The typed clients of `@mesolite/client`, with the transport for Node.js as the default. */
import * as client from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";

/**
 * A client for Marathon's REST API and event stream.
 * @example
 * const marathon = new MarathonClient({ url: ["http://m1:8080", "http://m2:8080"], token });
 * await marathon.apps.put("/web", { cmd: "python3 -m http.server $PORT0", instances: 2 });
 */
export class MarathonClient extends client.MarathonClient {
  constructor(options: client.ClientOptions) {
    super({ ...options, transport: options.transport ?? nodeTransport });
  }
}

/** A client for the operator API of the leading master. */
export class MasterClient extends client.MasterClient {
  constructor(options: client.ClientOptions) {
    super({ ...options, transport: options.transport ?? nodeTransport });
  }
}
