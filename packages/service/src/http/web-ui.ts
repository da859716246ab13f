import { existsSync } from "node:fs";
import { releasedFile } from "../release/released-file.ts";

/** The built web pages: those of a directory that was asked for and has them, else the ones that come with the program. */
export function pagesDir(wanted?: string): string {
  return wanted !== undefined && existsSync(`${wanted}/master.html`) ? wanted : releasedFile("pages");
}

/** Pages load nothing from elsewhere, and run no script that stands in them, whatever a task or a framework calls itself. */
export const pageHeaders = {
  "Content-Security-Policy":
    "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; object-src 'none'; base-uri 'none'",
};
