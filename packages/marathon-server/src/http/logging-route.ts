import type { LogLevels } from "@mesolite/api";
import { parseJsonText } from "@mesolite/base";
import { type Answer, jsonAnswer } from "@mesolite/net";
import type { Logger, LogLevel } from "@mesolite/runtime";
import { errorAnswer } from "./error-answer.ts";

const levels: Readonly<Record<string, LogLevel>> = { trace: "debug", debug: "debug", info: "info", warn: "warn", error: "error" };

/** A timer that is given more ends at once. */
const longestMs = 2 ** 31 - 1;

/** `/logging`: from which level on lines are logged, until Marathon ends or for a while. The original has a logger for each of its parts. */
export class LoggingDoor {
  readonly #log: Pick<Logger, "level">;
  #before: LogLevel;
  #back: NodeJS.Timeout | undefined;

  constructor(log: Pick<Logger, "level">) {
    this.#log = log;
    this.#before = log.level;
  }

  show(): Answer {
    return jsonAnswer({ ROOT: this.#log.level } satisfies LogLevels);
  }

  /** @param body `{"level": "debug", "durationSeconds": 60}`; without a duration it stays so */
  change(body: string): Answer {
    const parsed = parseJsonText(body);
    if (!parsed.ok) return errorAnswer(400, "invalidJson", "Invalid JSON", parsed.error);
    const { level, durationSeconds } = (parsed.value ?? {}) as { readonly level?: unknown; readonly durationSeconds?: unknown };
    const wanted = typeof level === "string" && Object.hasOwn(levels, level) ? levels[level] : undefined;
    if (wanted === undefined) return refusal("/level", `expected one of ${Object.keys(levels).join(", ")}`);
    if (durationSeconds !== undefined && !(typeof durationSeconds === "number" && durationSeconds > 0))
      return refusal("/durationSeconds", "expected a number greater than 0");
    if (this.#back === undefined) this.#before = this.#log.level;
    clearTimeout(this.#back);
    this.#back = undefined;
    this.#log.level = wanted;
    if (durationSeconds !== undefined)
      this.#back = setTimeout(() => this.#return(), Math.min(durationSeconds * 1000, longestMs)).unref();
    return this.show();
  }

  #return(): void {
    this.#log.level = this.#before;
    this.#back = undefined;
  }
}

function refusal(path: string, error: string): Answer {
  return errorAnswer(422, "validationFailed", "Object is not valid", [{ path, errors: [error] }]);
}
