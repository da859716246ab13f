// The worker thread of convert-route.ts.
import { once } from "node:events";
import { MessageChannel, parentPort, workerData } from "node:worker_threads";
import type { PastedProject } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { type ApiReply, convertPasted } from "./convert-pasted.ts";

const conversion = await convertPasted(workerData as PastedProject, async (call) => {
  const { port1, port2 } = new MessageChannel();
  parentPort?.postMessage({ ...call, replyTo: port2 }, [port2]);
  return ((await once(port1, "message")) as [ApiReply])[0];
}).catch((error: unknown) => ({ errors: errorMessage(error).split("\n"), warnings: [] }));
parentPort?.postMessage(JSON.stringify(conversion), []);
