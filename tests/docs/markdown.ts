/** Reads the parts of a Markdown page that the tests of the manual check. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../support/program.ts";

export interface CodeBlock {
  /** The nearest heading above the block. */
  readonly heading: string;
  readonly language: string;
  readonly code: string;
}

export interface Page {
  readonly blocks: readonly CodeBlock[];
  /** The anchors of the headings, as GitHub and npm generate them. */
  readonly anchors: readonly string[];
  /** The targets of relative links and images, with their anchors. */
  readonly links: readonly string[];
}

export function parsePage(text: string): Page {
  const blocks: CodeBlock[] = [];
  const slugs: string[] = [];
  const links: string[] = [];
  let heading = "";
  // Code blocks and inline code are separate alternatives, so that nothing inside them counts as a heading or link.
  const token = /^ *```(?<language>\w*)\n(?<code>[^]*?)^ *```|^#+ (?<title>.*)|`[^`\n]*`|\]\((?<link>[^)\s]+)\)/gm;
  for (const { groups: { language = "", code, title, link } = {} } of text.matchAll(token)) {
    if (code !== undefined) blocks.push({ heading, language, code });
    if (link !== undefined && !/^[a-z]+:/.test(link)) links.push(link);
    if (title === undefined) continue;
    heading = title;
    slugs.push(slugOf(title));
  }
  const anchors = slugs.map((slug, i) => {
    const earlier = slugs.slice(0, i).filter((other) => other === slug).length;
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
  return { blocks, anchors, links };
}

function slugOf(title: string): string {
  return title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

/** @param path relative to the repository */
export function readPage(path: string): Page {
  return parsePage(readFileSync(join(repository, path), "utf8"));
}
