/**
 * Finds and writes the front matter of a Markdown file. `read-front-matter.ts` reads the values in it.
 */

const YAML_DELIMITER = '---';
const TOML_DELIMITER = '+++';
const YAML_END = /^(?:-{3,}|\.{3})$/;
/** Matches the HTML comments above the front matter, such as a license or a linter's directive. */
export const LEADING_COMMENTS = /^(?:\s*<!--[^]*?-->){1,9}/;

/** The lines between the delimiters, as indexes. */
export interface FrontMatterRange {
  readonly start: number;
  /** The closing line, or undefined if it is missing. */
  readonly end: number | undefined;
}

export interface LooseFrontMatterRange extends FrontMatterRange {
  readonly hasOpeningLine: boolean;
  /** Whether {@link findFrontMatter} finds the same opening line. */
  readonly isStandard: boolean;
}

export interface FrontMatterParts {
  readonly frontMatter: string;
  readonly isToml: boolean;
  readonly body: string;
}

function findLine(
  lines: readonly string[],
  startIndex: number,
  isMatch: (line: string) => boolean,
): number | undefined {
  const index = lines.findIndex((line, position) => position >= startIndex && isMatch(line.trimEnd()));
  return index === -1 ? undefined : index;
}

export const opensFrontMatter = (line: string): boolean => line === YAML_DELIMITER;

/** Finds front matter that only blank lines precede. */
export function findFrontMatter(lines: readonly string[], delimiter = YAML_DELIMITER): FrontMatterRange | undefined {
  const openingIndex = findLine(lines, 0, (line) => line !== '');
  if (openingIndex === undefined || lines[openingIndex]?.trim() !== delimiter) return undefined;
  return { start: openingIndex + 1, end: findLine(lines, openingIndex + 1, (line) => line === delimiter) };
}

/** Returns the index of the first line that is neither blank nor in an HTML comment, such as a license header. */
function skipComments(lines: readonly string[], startIndex: number): number {
  let isInComment = false;
  for (let index = startIndex; index < lines.length; index++) {
    const text = lines[index]?.trim() ?? '';
    if (isInComment || text.startsWith('<!--')) isInComment = !text.includes('-->');
    else if (text !== '') return index;
  }
  return lines.length;
}

/**
 * Finds the lines that may be meant as front matter: after comments, with longer delimiters, without the opening line,
 * or closed by YAML's `...`. The caller must decide from their content whether they are.
 */
export function findLooseFrontMatter(lines: readonly string[], startIndex: number): LooseFrontMatterRange {
  const firstIndex = skipComments(lines, startIndex);
  const hasOpeningLine = /^-{3,}$/.test(lines[firstIndex]?.trim() ?? '');
  const start = hasOpeningLine ? firstIndex + 1 : firstIndex;
  const end = findLine(lines, start, (line) => YAML_END.test(line));
  return { start, end, hasOpeningLine, isStandard: startIndex === 0 && findFrontMatter(lines)?.start === start };
}

/**
 * Splits a page into its YAML or TOML front matter and its body.
 * @param text with LF line endings
 * @returns undefined unless the text starts with complete front matter
 */
export function splitFrontMatter(text: string): FrontMatterParts | undefined {
  const isToml = text.trimStart().startsWith(TOML_DELIMITER);
  const delimiter = isToml ? TOML_DELIMITER : YAML_DELIMITER;
  const lines = text.split('\n');
  const start = findFrontMatter(lines, delimiter)?.start;

  // The first line never closes the front matter, so that a doubled opening line does no harm.
  const isClosingLine = (line: string): boolean => (isToml ? line === delimiter : YAML_END.test(line));
  const end = start === undefined ? undefined : findLine(lines, start + 1, isClosingLine);
  if (end === undefined) return undefined;
  return { frontMatter: lines.slice(start, end).join('\n'), isToml, body: lines.slice(end + 1).join('\n') };
}

/** @returns the front matter with its final line ending, or an empty string if there are no lines */
export const formatFrontMatter = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : `${[YAML_DELIMITER, ...lines, YAML_DELIMITER].join('\n')}\n`;
