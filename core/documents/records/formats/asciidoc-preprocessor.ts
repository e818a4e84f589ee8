/** Applies AsciiDoc's comments, conditionals and attributes, which decide what text a reader gets to see. */

import { HubError } from '../../../base/errors';
import { classifyFieldName } from './field-names';
import { createExpansionLimit, toSkippedText } from './markdown-writer';
import type { SkippedText } from './parsed-entries';

export const VERBATIM_DELIMITER = /^(?:-{4,}|\.{4,}|\+{4,}|```(?!`)[^`]*)$/;
export const COMPOUND_DELIMITER = /^(?:={4,}|\*{4,}|_{4,}|--|[|,:!]={3,})$/;
export const getClosingDelimiter = (line: string): string => (line.startsWith('`') ? '```' : line);
export const BLOCK_ATTRIBUTES = /^\[(?:\[[^[\]]+\]|[\p{L}\p{N}_.#%,"'{].*|)\]$/u;
const VERBATIM_STYLE = /^\[(?:source|listing|literal)\b/;

const ATTRIBUTE_ENTRY = /^:(!?)([\p{L}\p{N}_][\p{L}\p{N}_ -]{0,80})(!?):(?:[ \t](.*)|$)/u;
/** Passthroughs are matched too, so that the references in them stay as they are. */
const ATTRIBUTE_REFERENCE = /(?<!\w)\+[^\s+][^+]{0,200}\+(?!\w)|(\\?)\{([\p{L}\p{N}_-]{1,80})\}/gu;
const DIRECTIVE = /^(ifdef|ifndef|ifeval|endif|include)::([^[]*)\[(.*)\]$/;
const TITLE_UNDERLINES = '=-~^+';

/** The text is read as a code host shows it. */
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

/** These say something about the record, so they are kept even though the page may not show them. */
const isProperty = (name: string): boolean =>
  /^(?:status|date|updated)$/.test(classifyFieldName(name) ?? '') ||
  /^(?:stage|authors?|(?:superseded|replaced)[-_ ]by)$/.test(name);

function evaluate(expression: string): boolean {
  const [left = '', operator, right = ''] = expression
    .split(/([!=<>]=|[<>])/)
    .map((part) => part.trim().replaceAll(/^["']|["']$/g, ''));
  const order = left.localeCompare(right, 'en', { numeric: true });
  return (
    { '==': order === 0, '!=': order !== 0, '<': order < 0, '<=': order <= 0, '>': order > 0, '>=': order >= 0 }[
      operator ?? ''
    ] ?? false
  );
}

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
  /** The open comment or code block. An empty delimiter ends a paragraph. */
  private block: { readonly delimiter: string; readonly isComment: boolean; readonly start: number } | undefined;
  /** The delimiters of the open blocks that contain others. No section starts inside them. */
  private readonly containers: string[] = [];
  private style = '';
  private isInParagraph = false;
  private sectionCount = 0;
  private index = 0;
  private readonly limit = createExpansionLimit();

  constructor(private readonly source: readonly string[]) {
    for (; this.index < source.length; this.index++) this.readLine(source[this.index] ?? '');
    if (this.block === undefined || this.block.delimiter === '') return;
    const { isComment, start, delimiter } = this.block;
    const message = `The ${isComment ? 'comment' : 'code block'} on line ${start + 1} is never closed. Close it with "${delimiter.slice(0, 80)}".`;
    throw new HubError('bad_data', message);
  }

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
      else if (!block.isComment || block.delimiter === '')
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
      const holds = isShown && isDefined === (kind === 'ifdef');
      if (content === '') this.conditions.push(holds);
      else if (!holds) this.hiddenLines.push(content);
      else if (this.block === undefined) this.readText(content);
      else this.lines.push(content);
    }
  }

  private readText(line: string): void {
    const start = this.index;
    const nextLine = this.source[start + 1] ?? '';
    const attribute = this.isInParagraph ? null : ATTRIBUTE_ENTRY.exec(line);
    if (/^\/{4,}$/.test(line)) this.block = { delimiter: line, isComment: true, start };
    else if (/^\/\/(?!\/)/.test(line)) this.hiddenLines.push(line);
    else if (attribute !== null) this.readAttribute(attribute);
    else if (/^\[comment[\],]/.test(line)) {
      const isDelimited = nextLine === '--' || VERBATIM_DELIMITER.test(nextLine);
      this.block = { delimiter: isDelimited ? nextLine : '', isComment: true, start };
      if (isDelimited) this.index++;
    } else if (VERBATIM_DELIMITER.test(line) || (VERBATIM_STYLE.test(this.style) && /^(?:--$|[^.[])/.test(line))) {
      const isDelimited = line === '--' || VERBATIM_DELIMITER.test(line);
      this.block = { delimiter: isDelimited ? getClosingDelimiter(line) : '', isComment: false, start };
      this.isInParagraph = false;
      this.lines.push(line);
    } else {
      if (line === this.containers.at(-1)) this.containers.pop();
      else if (COMPOUND_DELIMITER.test(line)) this.containers.push(line);
      const isUnderlined =
        this.containers.length === 0 &&
        !this.isInParagraph &&
        /^(?![.[=]).*[\p{L}\p{N}]/u.test(line) &&
        /^([-=~^+])\1+$/.test(nextLine) &&
        Math.abs(line.length - nextLine.length) < 2;
      const text = isUnderlined ? `${'='.repeat(TITLE_UNDERLINES.indexOf(nextLine.charAt(0)) + 1)} ${line}` : line;
      if (isUnderlined) this.index++;
      const isHeading = /^[=#]{1,6} /.test(text);
      if (isHeading && !/^. /.test(text)) this.sectionCount++;
      if (BLOCK_ATTRIBUTES.test(line)) this.style = line.slice(0, 200);
      else if (/^[^.]/.test(line)) this.style = '';
      // The author and revision lines below the title don't end the header.
      const isInHeader = this.sectionCount === 0 && this.lines.slice(-2).some((above) => above.startsWith('= '));
      const isBlockLine = BLOCK_ATTRIBUTES.test(line) || /^\w+::[^[]*\[.*\]$/.test(line);
      this.isInParagraph = /[\p{L}\p{N}]/u.test(line) && !isHeading && !isInHeader && !isBlockLine;
      this.dropShownProperty(line);
      const imagesFolder = this.attributes.get('imagesdir') ?? '';
      const addFolder = (macro: string): string => `${macro}${this.limit(imagesFolder)}/`;
      const expandedText = this.expand(text);
      this.lines.push(
        imagesFolder === '' ? expandedText : expandedText.replaceAll(/\bimage::?(?![\s:/]|https?:)/g, addFolder),
      );
    }
  }

  /** A line such as `* Status: approved` takes the place of the hidden attribute, whatever that says. */
  private dropShownProperty(line: string): void {
    const [, label = '', reference] =
      /^\W{0,9}(\p{L}[\p{L} ]{0,40})(?:\W{1,5}\{([\w-]{1,80})\}|[*_]{0,2}:[*_: ]{1,5}\p{L})/u.exec(line) ?? [];
    // Below the first section, such a line may be about something else.
    const name = reference ?? (this.sectionCount === 0 ? label : '');
    const index = this.propertyLines.get(name.trim().toLowerCase());
    if (index !== undefined) this.lines[index] = '';
  }

  private readAttribute([line, unsetBefore, rawName = '', unsetAfter, firstPart = '']: RegExpExecArray): void {
    const parts = [firstPart];
    while (parts.at(-1)?.endsWith(' \\') === true) parts.push(this.source[++this.index] ?? '');
    const value = this.expand(parts.map((part) => part.replace(/ \\$/, '').trim()).join(' '));
    const name = rawName.toLowerCase();
    if (unsetBefore === '!' || unsetAfter === '!') this.attributes.delete(name);
    else this.attributes.set(name, value);
    if (value === '' || !(isProperty(name) || name === 'revdate')) this.settings.push(line);
    else
      this.propertyLines.set(
        name,
        this.lines.push('', `${rawName.replace('revdate', 'date').replaceAll('-', ' ')}: ${value}`, '') - 2,
      );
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
