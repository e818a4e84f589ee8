/** Converts AsciiDoc and reStructuredText headings and code blocks to Markdown, leaving the rest unchanged. No I/O. */

/** Converts `== Title` headings, `:status: accepted` attributes and `----` code blocks. */
function fromAsciiDoc(lines: readonly string[]): readonly string[] {
  let fence: string | undefined;
  let language = '';
  return lines.flatMap((line): string[] => {
    if (fence !== undefined) {
      if (line.trimEnd() !== fence) return [line];
      fence = undefined;
      return ['```'];
    }
    if (/^(?:-{4,}|\.{4,})\s*$/.test(line)) {
      fence = line.trimEnd();
      return [`\`\`\`${language}`];
    }
    const source = /^\[source(?:,\s*([\w+-]+))?/.exec(line);
    language = source?.[1] ?? '';
    if (source !== null) return [];
    const [, marks = '', title] = /^(={1,6})\s+(\S.*)$/.exec(line) ?? [];
    if (title !== undefined) return [`${'#'.repeat(marks.length)} ${title}`];
    const [, name, value] = /^:(\w[\w-]*):\s+(\S.*)$/.exec(line) ?? [];
    return name === undefined ? [line] : [`${name.replaceAll('-', ' ')}: ${value ?? ''}`, ''];
  });
}

const UNDERLINE = /^([=\-`:'"~^_*+#<>.])\1{2,}\s*$/;

/**
 * Converts underlined headings. The first underline style in the file is used for top-level headings. Indented `::`
 * blocks are already valid Markdown.
 */
function fromReStructuredText(lines: readonly string[]): readonly string[] {
  const levels: string[] = [];
  const found: string[] = [];
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    const below = lines[at + 1] ?? '';
    const isOverline = UNDERLINE.test(line) && lines[at + 2]?.trimEnd() === line.trimEnd() && below.trim() !== '';
    const title = isOverline ? below : line;
    const mark = (isOverline ? line : (UNDERLINE.exec(below)?.[0] ?? '')).trimEnd();
    if (
      mark === '' ||
      title.trim() === '' ||
      /^\s/.test(line) ||
      UNDERLINE.test(title) ||
      mark.length < title.trim().length / 2
    ) {
      // Convert fields such as `:Status: Accepted`.
      found.push(line.replace(/^:([\w -]+):(?=\s)/, '$1:'));
      continue;
    }
    const style = `${isOverline ? 'over' : ''}${mark.charAt(0)}`;
    if (!levels.includes(style)) levels.push(style);
    found.push('', `${'#'.repeat(Math.min(6, levels.indexOf(style) + 1))} ${title.trim()}`, '');
    at += isOverline ? 2 : 1;
  }
  return found;
}

/** Converts a file to Markdown. @param name the file name, whose extension determines the markup language */
export function convertToMarkdown(name: string, text: string): string {
  const lines = text.split('\n');
  if (/\.(?:adoc|asciidoc|asc)$/i.test(name)) return fromAsciiDoc(lines).join('\n');
  if (/\.(?:rst|rest)$/i.test(name)) return fromReStructuredText(lines).join('\n');
  // Turn MDX imports into comments, so that they are skipped and reported to the user.
  return /\.mdx$/i.test(name) ? text.replaceAll(/^import .* from ['"].*$/gm, '<!-- $& -->') : text;
}
