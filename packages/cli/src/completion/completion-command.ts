import { Argument, type Command } from "commander";
import { writeOut } from "../terminal/print.ts";
import { scripts } from "./scripts.ts";

export function addCompletionCommand(program: Command): void {
  program
    .command("completion")
    .addArgument(new Argument("<shell>", "the shell: bash, zsh or fish").choices(Object.keys(scripts)))
    .description("Print a shell script that completes commands, options, and the names of apps, jobs and agents")
    .addHelpText(
      "after",
      `
Add the line for your shell to its startup file:
  ~/.bashrc                    eval "$(mesolite completion bash)"
  ~/.zshrc, after compinit     eval "$(mesolite completion zsh)"
  ~/.config/fish/config.fish   mesolite completion fish | source`,
    )
    .action((shell: keyof typeof scripts) => writeOut(scripts[shell]));
}
