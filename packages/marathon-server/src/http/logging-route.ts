import type { LogLevels } from "@mesolite/api";
import { parseJsonText } from "@mesolite/base";
import { type HttpResponse, jsonResponse } from "@mesolite/net";
import type { Logger, LogLevel } from "@mesolite/runtime";
import { errorResponse } from "./error-response.ts";

const levels: Readonly<Record<string, LogLevel>> = { trace: "debug", debug: "debug", info: "info", warn: "warn", error: "error" };

/** The maximum delay of a Node timer. A timer with a longer delay fires immediately. */
const maxTimerMs = 2 ** 31 - 1;

/**
 * Handles `/logging`, which sets the log level, either for a given time or until Marathon exits. Unlike Apache Marathon, Mesolite
 * has only one logger.
 */
export class LoggingRoute {
  readonly #log: Pick<Logger, "level">;
  #before: LogLevel;
  #resetTimer: NodeJS.Timeout | undefined;

  constructor(log: Pick<Logger, "level">) {
    this.#log = log;
    this.#before = log.level;
  }

  show(): HttpResponse {
    return jsonResponse({ ROOT: this.#log.level } satisfies LogLevels);
  }

  /** @param body for example `{"level": "debug", "durationSeconds": 60}`; without a duration the change is permanent */
  change(body: string): HttpResponse {
    const parsed = parseJsonText(body);
    if (!parsed.ok) return errorResponse(400, "invalidJson", "Invalid JSON", parsed.error);
    const { level, durationSeconds } = (parsed.value ?? {}) as { readonly level?: unknown; readonly durationSeconds?: unknown };
    const wanted = typeof level === "string" && Object.hasOwn(levels, level) ? levels[level] : undefined;
    if (wanted === undefined) return refusal("/level", `expected one of ${Object.keys(levels).join(", ")}`);
    if (durationSeconds !== undefined && !(typeof durationSeconds === "number" && durationSeconds > 0))
      return refusal("/durationSeconds", "expected a number greater than 0");
    if (this.#resetTimer === undefined) this.#before = this.#log.level;
    clearTimeout(this.#resetTimer);
    this.#resetTimer = undefined;
    this.#log.level = wanted;
    if (durationSeconds !== undefined)
      this.#resetTimer = setTimeout(() => this.#reset(), Math.min(durationSeconds * 1000, maxTimerMs)).unref();
    return this.show();
  }

  #reset(): void {
    this.#log.level = this.#before;
    this.#resetTimer = undefined;
  }
}

function refusal(path: string, error: string): HttpResponse {
  return errorResponse(422, "validationFailed", "Object is not valid", [{ path, errors: [error] }]);
}
