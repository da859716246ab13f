/** Joins Markdown blocks with blank lines, and skips empty ones. */
export function blocks(...parts: readonly (string | false | undefined)[]): string {
  return parts.filter(Boolean).join("\n\n");
}

/** Returns a table whose cells are Markdown, or an empty string if there are no rows. */
export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const line = (cells: readonly string[]): string => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(headings), line(headings.map(() => "---")), ...rows.map(line)].join("\n");
}

export function code(text: string): string {
  return `\`${text}\``;
}

export function codeBlock(text: string): string {
  return `\`\`\`text\n${text.replace(/^\n+/, "").trimEnd()}\n\`\`\``;
}

/** Converts a help text to a Markdown sentence. Flags and URLs become code, so that they are not rendered as dashes or links. */
export function sentence(help: string): string {
  const markdown = help
    .replace(/\s*\n\s*/g, " ")
    .replace(/`[^`]*`|(?<![\w-])--[a-z][\w-]*|\b[a-z]+:\/\/(?:\S*[^\s.,;)])?|[*<[\]]/g, (match) => {
      if (match.length === 1) return `\\${match}`;
      return match.startsWith("`") ? match : code(match);
    });
  return markdown
    .replace(/^[a-z]+(?=[ ,]|$)/, (word) => word.charAt(0).toUpperCase() + word.slice(1))
    .replace(/(?<=[^.?])$/, ".");
}
