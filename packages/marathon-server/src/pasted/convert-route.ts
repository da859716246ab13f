/** POST /v2/projects::convert. A thread with limits does the work, so that no file can stall or bloat Marathon. */
import { on } from "node:events";
import { type MessagePort, Worker } from "node:worker_threads";
import type { PastedProject } from "@mesolite/api";
import { errorMessage, programBeside } from "@mesolite/base";
import { type Handler, HttpError, type HttpRequest, type HttpResponse } from "@mesolite/net";
import { errorResponse } from "../http/error-response.ts";
import { responseText } from "../http/response-text.ts";
import type { ApiCall, ApiReply } from "./convert-pasted.ts";

const limits = { replyChars: 2 ** 23, heapMiB: 96, threads: 2, ms: 30_000 };

/** @param callApi handles another request of the same user */
export function convertRoute(callApi: (request: HttpRequest, target: string, body: unknown) => Promise<HttpResponse>): Handler {
  let threads = 0;
  return async (request) => {
    const workerData = pastedOf(Buffer.from(await request.readBody()).toString());
    if (threads >= limits.threads)
      return errorResponse(503, "tooManyRequests", "Marathon is converting other files. Retry later");
    const replyOf = async ({ target, body }: ApiCall): Promise<ApiReply> => {
      try {
        const response = await callApi(request, target, body);
        const text = await responseText(response, limits.replyChars);
        if (text === undefined) throw new Error('The cluster has too many apps for a pasted file. Use "mesolite apply"');
        return { status: response.status, text };
      } catch (error) {
        return {
          status: error instanceof HttpError ? error.status : 500,
          text: JSON.stringify({ message: errorMessage(error) }),
        };
      }
    };
    const resourceLimits = { maxOldGenerationSizeMb: limits.heapMiB };
    const worker = new Worker(new URL(programBeside(import.meta.url, "convert-program")), {
      workerData,
      resourceLimits,
      env: {},
      execArgv: [],
    });
    threads++;
    try {
      const messages = on(worker, "message", { signal: AbortSignal.timeout(limits.ms) });
      for (;;) {
        const [message] = (await messages.next()).value as [string | (ApiCall & { readonly replyTo: MessagePort })];
        if (typeof message === "string") return { status: 200, contentType: "application/json", body: message };
        void replyOf(message).then((reply) => message.replyTo.postMessage(reply, []));
      }
    } catch (error) {
      return errorResponse(400, "badRequest", `The file was not converted, so use "mesolite apply": ${errorMessage(error)}`);
    } finally {
      await worker.on("error", () => {}).terminate();
      threads--;
    }
  };
}

/** @throws HttpError */
function pastedOf(json: string): PastedProject {
  try {
    const { text, name, group } = JSON.parse(json) as PastedProject;
    if ([text, name ?? "", group ?? ""].every((value) => typeof value === "string")) return { text, name, group };
  } catch {
    // The same message applies.
  }
  throw new HttpError(400, 'The body must be {"text": "COMPOSE FILE"}, and may have the strings "name" and "group"');
}
