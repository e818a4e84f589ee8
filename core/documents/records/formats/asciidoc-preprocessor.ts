/**
 * The first step of converting AsciiDoc to Markdown, for `asciidoc.ts`. It removes comments, applies conditionals such
 * as `ifdef::env-github[]`, and fills in attributes: after `:version: 2`, the text `{version}` becomes `2`.
 *
 * A "property" is an attribute that describes the record, such as `:status: accepted`. It is written out as the line
 * `status: accepted`, unless the text shows it anyway.
 */

import { HubError } from '../../../base/errors';
import { classifyFieldName } from './field-names';
import { createExpansionLimit, toSkippedText } from './markdown-writer';
import type { SkippedText } from './parsed-entries';

/** Matches a line that opens a block whose text isn't interpreted, such as `----` or `....`. */
export const VERBATIM_DELIMITER = /^(?:-{4,}|\.{4,}|\+{4,}|```(?!`)[^`]*)$/;
/** Matches a line that opens a table or a block that contains other blocks, such as `|===` or `====`. */
export const COMPOUND_DELIMITER = /^(?:={4,}|\*{4,}|_{4,}|--|[|,:!]={3,})$/;
export const getClosingDelimiter = (line: string): string => (line.startsWith('`') ? '```' : line);
/** Matches the line of attributes above a block, such as `[source,java]` or `[[setup]]`. */
export const BLOCK_ATTRIBUTES = /^\[(?:\[[^[\]]+\]|[\p{L}\p{N}_.#%,"'{].*|)\]$/u;
const VERBATIM_STYLE = /^\[(?:source|listing|literal)\b/;

/** Matches `:name: value`, which sets an attribute, and `:!name:` or `:name!:`, which unset it. */
const ATTRIBUTE_ENTRY = /^:(!?)([\p{L}\p{N}_][\p{L}\p{N}_ -]{0,80})(!?):(?:[ \t](.*)|$)/u;
/** Matches `{name}`. It also matches passthroughs such as `+{name}+`, so that the references in them are skipped. */
const ATTRIBUTE_REFERENCE = /(?<!\w)\+[^\s+][^+]{0,200}\+(?!\w)|(\\?)\{([\p{L}\p{N}_-]{1,80})\}/gu;
/** Matches a line such as `ifdef::env-github[]` or `include::intro.adoc[]`. */
const DIRECTIVE = /^(ifdef|ifndef|ifeval|endif|include)::([^[]*)\[(.*)\]$/;
/** The characters that underline a title, from the highest level to the lowest. */
const TITLE_UNDERLINES = '=-~^+';
/** The delimiter of a block that is only a paragraph with a style, such as `[source]`. */
const BLANK_LINE = '';

/** The attributes that are set from the start. They make conditionals choose the text that GitHub would show. */
const BUILT_IN_ATTRIBUTES = {
  'env-github': '',
  env: 'github',
  'backend-html5': '',
  backend: 'html5',
  outfilesuffix: '.adoc',
  empty: '',
  blank: '',
  zwsp: '',
  wj: '',
  sp: ' ',
  nbsp: ' ',
  amp: '&',
  lt: '<',
  gt: '>',
  plus: '+',
  deg: '°',
  vbar: '\\|',
  startsb: '[',
  endsb: ']',
  caret: '^',
  asterisk: '*',
  tilde: '~',
  backslash: '\\',
  cpp: 'C++',
  apos: "'",
  quot: '"',
  'two-colons': '::',
  'two-semicolons': ';;',
};

/** Whether an attribute, such as `:status:`, describes the record. It is then kept, even if the page hides it. */
const isProperty = (name: string): boolean =>
  /^(?:status|date|updated)$/.test(classifyFieldName(name) ?? '') ||
  /^(?:stage|authors?|(?:superseded|replaced)[-_ ]by)$/.test(name);

/** Evaluates the comparison in an `ifeval` directive, such as `3 >= 2`. */
function evaluate(expression: string): boolean {
  const [left = '', operator, right = ''] = expression
    .split(/([!=<>]=|[<>])/)
    .map((part) => part.trim().replaceAll(/^["']|["']$/g, ''));
  const order = left.localeCompare(right, 'en', { numeric: true });
  const resultsByOperator: Readonly<Record<string, boolean>> = {
    '==': order === 0,
    '!=': order !== 0,
    '<': order < 0,
    '<=': order <= 0,
    '>': order > 0,
    '>=': order >= 0,
  };
  return resultsByOperator[operator ?? ''] ?? false;
}

/** The line `////`, which opens and closes a comment block. */
const COMMENT_BLOCK_DELIMITER = /^\/{4,}$/;

/** A comment of one line, such as `// Ask Kim`. */
const LINE_COMMENT = /^\/\/(?!\/)/;

/** The line below a title, such as `-----`. */
const UNDERLINE = /^([-=~^+])\1+$/;

/** Matches and captures a label, such as `Status` or `Superseded by`. */
const LABEL = String.raw`(\p{L}[\p{L} ]{0,40})`;
/** Matches the `:: {status}` after a label, and captures the attribute's name. */
const REFERENCE_VALUE = String.raw`\W{1,5}\{([\w-]{1,80})\}`;
/** Matches the colon after a label, any emphasis marks around it, and the value's first letter. */
const TEXT_VALUE = String.raw`[*_]{0,2}:[*_: ]{1,5}\p{L}`;
/**
 * Matches `* Status: approved` and `Status:: {status}`. It captures the label, and the attribute's name if there is
 * one.
 */
const STATED_PROPERTY = new RegExp(String.raw`^\W{0,9}${LABEL}(?:${REFERENCE_VALUE}|${TEXT_VALUE})`, 'u');

/** Reads the source line by line, and sorts the lines into shown text, hidden text, settings and includes. */
class Preprocessor {
  readonly lines: string[] = [];
  readonly attributes = new Map(Object.entries(BUILT_IN_ATTRIBUTES));
  readonly hiddenLines: string[] = [];
  readonly settings: string[] = [];
  readonly includes: string[] = [];
  /** The line of each property in the header, which is removed again if the text shows the value. */
  private readonly propertyLines = new Map<string, number>();
  /** Whether the text inside each open conditional is shown. */
  private readonly conditions: boolean[] = [];
  /** The open comment or code block. Its delimiter is the line that ends it. */
  private block: { readonly delimiter: string; readonly isComment: boolean; readonly start: number } | undefined;
  /** The delimiters of the open blocks that contain others. No section starts inside them. */
  private readonly containers: string[] = [];
  /** The attribute line of the block that is being read, such as `[source,java]`. */
  private style = '';
  private isInParagraph = false;
  private sectionCount = 0;
  private index = 0;
  private readonly limit = createExpansionLimit();

  constructor(private readonly source: readonly string[]) {
    for (; this.index < source.length; this.index++) this.readLine(source[this.index] ?? '');
    if (this.block === undefined || this.block.delimiter === BLANK_LINE) return;
    const { isComment, start, delimiter } = this.block;
    const message = `The ${isComment ? 'comment' : 'code block'} on line ${start + 1} is never closed. Close it with "${delimiter.slice(0, 80)}".`;
    throw new HubError('bad_data', message);
  }

  /** Replaces each `{name}` with the attribute's value. */
  private expand(text: string): string {
    return text.replaceAll(ATTRIBUTE_REFERENCE, (match, escape: string, name: string | undefined) => {
      if (name === undefined) return match;
      if (escape !== '') return match.slice(1);
      return this.limit(this.attributes.get(name.toLowerCase()) ?? match);
    });
  }

  private readLine(line: string): void {
    const { block } = this;
    const directive = block?.isComment === true ? null : DIRECTIVE.exec(line);
    if (directive !== null) this.readDirective(directive);
    else if (this.conditions.at(-1) === false) this.hiddenLines.push(line);
    else if (block === undefined) this.readText(line);
    else {
      if (line === block.delimiter) {
        this.block = undefined;
        this.style = '';
      }
      if (block.isComment && line !== '') this.hiddenLines.push(line);
      else if (!block.isComment || block.delimiter === BLANK_LINE)
        this.lines.push(/subs=.*attributes/.test(this.style) ? this.expand(line) : line);
    }
  }

  private readDirective([, kind, names = '', content = '']: RegExpExecArray): void {
    const isShown = this.conditions.at(-1) !== false;
    if (kind === 'endif') this.conditions.pop();
    else if (kind === 'ifeval') this.conditions.push(isShown && evaluate(this.expand(content)));
    else if (kind === 'include') {
      if (!isShown) return;
      const file = this.expand(names);
      this.includes.push(file);
      this.lines.push(this.block === undefined ? `link:++${file}++[]` : `include::${file}[${content}]`);
    } else {
      const isSet = (name: string): boolean => this.attributes.has(name.toLowerCase());
      const isDefined = names.includes('+') ? names.split('+').every(isSet) : names.split(',').some(isSet);
      const isTrue = isShown && isDefined === (kind === 'ifdef');
      if (content === '') this.conditions.push(isTrue);
      else if (!isTrue) this.hiddenLines.push(content);
      else if (this.block === undefined) this.readText(content);
      else this.lines.push(content);
    }
  }

  /** Reads a shown line outside comment and code blocks. It may open such a block, or set an attribute. */
  private readText(line: string): void {
    const start = this.index;
    const nextLine = this.source[start + 1] ?? '';
    const attribute = this.isInParagraph ? null : ATTRIBUTE_ENTRY.exec(line);
    if (COMMENT_BLOCK_DELIMITER.test(line)) this.block = { delimiter: line, isComment: true, start };
    else if (LINE_COMMENT.test(line)) this.hiddenLines.push(line);
    else if (attribute !== null) this.readAttribute(attribute);
    else if (/^\[comment[\],]/.test(line)) {
      const isDelimited = nextLine === '--' || VERBATIM_DELIMITER.test(nextLine);
      this.block = { delimiter: isDelimited ? nextLine : BLANK_LINE, isComment: true, start };
      if (isDelimited) this.index++;
    } else if (VERBATIM_DELIMITER.test(line) || (VERBATIM_STYLE.test(this.style) && /^(?:--$|[^.[])/.test(line))) {
      const isDelimited = line === '--' || VERBATIM_DELIMITER.test(line);
      this.block = { delimiter: isDelimited ? getClosingDelimiter(line) : BLANK_LINE, isComment: false, start };
      this.isInParagraph = false;
      this.lines.push(line);
    } else {
      this.readProse(line, nextLine);
    }
  }

  /** Reads a line that goes to the output, and keeps track of the block, section and paragraph that it is in. */
  private readProse(line: string, nextLine: string): void {
    if (line === this.containers.at(-1)) this.containers.pop();
    else if (COMPOUND_DELIMITER.test(line)) this.containers.push(line);

    // A title that is underlined with dashes becomes `== Title`.
    const isUnderlined =
      this.containers.length === 0 &&
      !this.isInParagraph &&
      /^(?![.[=]).*[\p{L}\p{N}]/u.test(line) &&
      UNDERLINE.test(nextLine) &&
      Math.abs(line.length - nextLine.length) < 2;
    const text = isUnderlined ? `${'='.repeat(TITLE_UNDERLINES.indexOf(nextLine.charAt(0)) + 1)} ${line}` : line;
    if (isUnderlined) this.index++;

    const isHeading = /^[=#]{1,6} /.test(text);
    const isDocumentTitle = /^. /.test(text);
    if (isHeading && !isDocumentTitle) this.sectionCount++;
    if (BLOCK_ATTRIBUTES.test(line)) this.style = line.slice(0, 200);
    else if (/^[^.]/.test(line)) this.style = '';

    // The author and revision lines below the title don't end the header.
    const isInHeader = this.sectionCount === 0 && this.lines.slice(-2).some((above) => above.startsWith('= '));
    const isBlockLine = BLOCK_ATTRIBUTES.test(line) || /^\w+::[^[]*\[.*\]$/.test(line);
    this.isInParagraph = /[\p{L}\p{N}]/u.test(line) && !isHeading && !isInHeader && !isBlockLine;
    this.dropShownProperty(line);

    // The relative path of an image starts at `imagesdir`.
    const imagesFolder = this.attributes.get('imagesdir') ?? '';
    const addFolder = (macro: string): string => `${macro}${this.limit(imagesFolder)}/`;
    const expandedText = this.expand(text);
    this.lines.push(
      imagesFolder === '' ? expandedText : expandedText.replaceAll(/\bimage::?(?![\s:/]|https?:)/g, addFolder),
    );
  }

  /** Removes the line that was added for a property if the text states it too, as in `* Status: approved`. */
  private dropShownProperty(line: string): void {
    const [, label = '', reference] = STATED_PROPERTY.exec(line) ?? [];
    // Below the first section, such a line may be about something else.
    const name = reference ?? (this.sectionCount === 0 ? label : '');
    const index = this.propertyLines.get(name.trim().toLowerCase());
    if (index !== undefined) this.lines[index] = '';
  }

  /** Sets or unsets an attribute. A property such as `:status: accepted` is also written out, as a labeled line. */
  private readAttribute([line, unsetBefore, rawName = '', unsetAfter, firstPart = '']: RegExpExecArray): void {
    const parts = [firstPart];
    while (parts.at(-1)?.endsWith(' \\') === true) parts.push(this.source[++this.index] ?? '');
    const value = this.expand(parts.map((part) => part.replace(/ \\$/, '').trim()).join(' '));
    const name = rawName.toLowerCase();
    if (unsetBefore === '!' || unsetAfter === '!') this.attributes.delete(name);
    else this.attributes.set(name, value);
    if (value === '' || !(isProperty(name) || name === 'revdate')) {
      this.settings.push(line);
      return;
    }

    const label = rawName.replace('revdate', 'date').replaceAll('-', ' ');
    this.lines.push('', `${label}: ${value}`, '');
    this.propertyLines.set(name, this.lines.length - 2);
  }
}

/** @throws HubError if a comment or code block isn't closed, or the attributes expand to too much text */
export function preprocessAsciiDoc(text: string): { lines: readonly string[]; skippedTexts: readonly SkippedText[] } {
  const { lines, hiddenLines, settings, includes } = new Preprocessor(text.split('\n').map((line) => line.trimEnd()));
  const skippedTexts = [
    ...toSkippedText('comments', hiddenLines),
    ...toSkippedText('settings for other tools', settings),
    ...toSkippedText('the text of included files', includes, false),
  ];
  return { lines, skippedTexts };
}
