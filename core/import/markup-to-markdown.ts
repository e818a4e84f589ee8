/** Converts AsciiDoc and reStructuredText headings and code blocks to Markdown, leaving the rest unchanged. No I/O. */

/** Converts `== Title` headings, `:status: accepted` attributes and `----` code blocks. */
function convertAsciiDoc(lines: readonly string[]): readonly string[] {
  let openDelimiter: string | undefined;
  let language = '';
  return lines.flatMap((line): string[] => {
    if (openDelimiter !== undefined) {
      if (line.trimEnd() !== openDelimiter) return [line];
      openDelimiter = undefined;
      return ['```'];
    }
    if (/^(?:-{4,}|\.{4,})\s*$/.test(line)) {
      openDelimiter = line.trimEnd();
      return [`\`\`\`${language}`];
    }
    const sourceMatch = /^\[source(?:,\s*([\w+-]+))?/.exec(line);
    language = sourceMatch?.[1] ?? '';
    if (sourceMatch !== null) return [];
    const [, headingMarker = '', title] = /^(={1,6})\s+(\S.*)$/.exec(line) ?? [];
    if (title !== undefined) return [`${'#'.repeat(headingMarker.length)} ${title}`];
    const [, name, value] = /^:(\w[\w-]*):\s+(\S.*)$/.exec(line) ?? [];
    return name === undefined ? [line] : [`${name.replaceAll('-', ' ')}: ${value ?? ''}`, ''];
  });
}

const UNDERLINE = /^([=\-`:'"~^_*+#<>.])\1{2,}\s*$/;

/**
 * Converts underlined headings. The first underline style in the file is used for top-level headings. Indented `::`
 * blocks are already valid Markdown.
 */
function convertReStructuredText(lines: readonly string[]): readonly string[] {
  const underlineStyles: string[] = [];
  const outputLines: string[] = [];
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? '';
    const nextLine = lines[index + 1] ?? '';
    const isOverline = UNDERLINE.test(line) && lines[index + 2]?.trimEnd() === line.trimEnd() && nextLine.trim() !== '';
    const title = isOverline ? nextLine : line;
    const underline = (isOverline ? line : (UNDERLINE.exec(nextLine)?.[0] ?? '')).trimEnd();
    if (
      underline === '' ||
      title.trim() === '' ||
      /^\s/.test(line) ||
      UNDERLINE.test(title) ||
      underline.length < title.trim().length / 2
    ) {
      // Convert fields such as `:Status: Accepted`.
      outputLines.push(line.replace(/^:([\w -]+):(?=\s)/, '$1:'));
      continue;
    }
    const style = `${isOverline ? 'over' : ''}${underline.charAt(0)}`;
    if (!underlineStyles.includes(style)) underlineStyles.push(style);
    outputLines.push('', `${'#'.repeat(Math.min(6, underlineStyles.indexOf(style) + 1))} ${title.trim()}`, '');
    index += isOverline ? 2 : 1;
  }
  return outputLines;
}

/** Converts a file to Markdown. @param fileName the file name, whose extension determines the markup language */
export function convertToMarkdown(fileName: string, text: string): string {
  const lines = text.split('\n');
  if (/\.(?:adoc|asciidoc|asc)$/i.test(fileName)) return convertAsciiDoc(lines).join('\n');
  if (/\.(?:rst|rest)$/i.test(fileName)) return convertReStructuredText(lines).join('\n');
  // Turn MDX imports into comments, so that they are skipped and reported to the user.
  return /\.mdx$/i.test(fileName) ? text.replaceAll(/^import .* from ['"].*$/gm, '<!-- $& -->') : text;
}
