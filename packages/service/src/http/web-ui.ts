import { existsSync } from "node:fs";
import { releasedFile } from "../release/released-file.ts";

/** Returns the directory of the web UI: the requested one if it contains the UI, and otherwise the bundled one. */
export function pagesDir(wanted?: string): string {
  return wanted !== undefined && existsSync(`${wanted}/master.html`) ? wanted : releasedFile("pages");
}

/** Blocks external resources and inline scripts, so that task and framework names cannot inject code into the web UI. */
export const pageHeaders = {
  "Content-Security-Policy":
    "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; object-src 'none'; base-uri 'none'",
};
