/** Converts an imported file to Markdown, according to its extension. */

import { convertAsciiDoc } from './asciidoc';
import type { ConvertedText } from './markdown-writer';
import { convertRst, type RstOptions } from './rst';

function findConverter(fileName: string): typeof convertRst | undefined {
  if (/\.(?:adoc|asciidoc|asc)$/i.test(fileName)) return convertAsciiDoc;
  return /\.re?st$/i.test(fileName) ? convertRst : undefined;
}

/** Front matter whose first line is a setting. */
const YAML_FRONT_MATTER = /^---\n(?=[\w-]+:)[^]*?\n---\n/;

/** @throws HubError if the text is malformed or exceeds a limit */
export function convertToMarkdown(fileName: string, text: string, options: RstOptions = {}): ConvertedText {
  const convert = findConverter(fileName);
  if (convert !== undefined) {
    // Static site generators put front matter above any markup.
    const [frontMatter = ''] = YAML_FRONT_MATTER.exec(text) ?? [];
    const { markdown, skippedTexts } = convert(text.slice(frontMatter.length), options);
    return { markdown: frontMatter + markdown, skippedTexts };
  }
  // Turn MDX imports into comments, so that they are skipped and reported to the user.
  const markdown = /\.mdx$/i.test(fileName) ? text.replaceAll(/^import .* from ['"].*$/gm, '<!-- $& -->') : text;
  return { markdown, skippedTexts: [] };
}
