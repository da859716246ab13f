import { Command } from "commander";
import { surviveOutputErrors } from "./print.ts";

/** This module is loaded on demand, so that `mesolite --help` loads neither the parser nor the output code. */
export function newProgram(): Command {
  surviveOutputErrors();
  return new Command("mesolite");
}
