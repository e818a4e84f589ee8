/** Converts reStructuredText's inline markup, such as links, roles and substitutions, to Markdown. */

import { createExpansionLimit, findLine, protectWord, writeCodeSpan, writeImage, writeLink } from './markdown-writer';

const normalizeName = (name: string): string => name.replaceAll('`', '').replaceAll(/\s+/g, ' ').trim().toLowerCase();

/** Matches a link target: `.. _name: https://example.com`, or the anonymous `__ https://example.com`. */
const TARGET = /^(?:\.\. +_(`[^`]+`|(?:[^:\\]|\\.|:(?! |$))+):|__)(?: (.*)|$)/;
/** Matches `.. |name| replace:: text`. */
const SUBSTITUTION = /^\.\. +\|([^|]+)\| +([\w-]+)::(.*)/;
/** Matches `.. text`, unless it is a footnote or a directive. */
const COMMENT = /^\.\. +(?![ []|[\w:+.-]{1,60} ?::)/;
export const isDefinition = (line: string): boolean => TARGET.test(line) || SUBSTITUTION.test(line);

/** Matches a line that repeats one punctuation mark, such as the `=====` below a title. */
export const SECTION_RULE = /^([!-/:-@[-`{-~])\1+$/;

const NAME = String.raw`[\p{L}\p{N}]+(?:[-_.+:][\p{L}\p{N}]+){0,20}`;
/** Matches any inline markup. `convertMatch` tells the kinds apart by their named groups. `\x60` is a backtick. */
const INLINE = new RegExp(
  [
    // Code: ``text``
    '``(?<literal>[^\\s`][^]*?`*)``',
    // An escaped character: \*
    String.raw`\\(?<escaped>[^])`,
    // A role or a link: :doc:`setup` or `Guide <https://example.com>`_
    String.raw`(?<![\p{L}\p{N}\x60])(?::(?<role>[\w:+.-]{1,40}):)?\x60(?<text>[^\s\x60][^\x60]*)\x60(?<suffix>__?|:[\w-]{1,40}:)?`,
    // A substitution: |version|
    String.raw`(?<!\w)\|(?<substitution>[^\s|][^|]{0,100})\|(?<linkSuffix>__?)?`,
    // A reference to a footnote: [1]_ or [#note]_
    String.raw`\[(?<footnote>[#*]?[\w.-]{0,60})\]_(?!\w)`,
    // A bare URL. It is matched only so that nothing inside it is read as markup.
    String.raw`https?://[^\s<>\x60]+`,
    // A link of one word: Python_
    String.raw`(?<![\p{L}\p{N}_.+:-])(?<name>${NAME})(?<nameSuffix>__?)(?![\p{L}\p{N}_])`,
    // A word that Markdown would misread as emphasis or a comment: __init__.py, 8*1024*1024
    String.raw`(?<!\S)(?=[^\s\x60*]{0,80}?(?:(?<![\p{L}\p{N}_\\])_{1,3}[\p{L}\p{N}]\w{0,80}_(?![\p{L}\p{N}])|[\p{L}\p{N}]\*{1,2}[\p{L}\p{N}]|<!--))(?<word>[^\s\x60]+)(?!\S)`,
  ].join('|'),
  'gu',
);

/** Matches the roles whose text is shown as prose. Most others are shown as code. */
const TEXT_ROLE =
  /^(?:ref|term|abbr|emphasis|strong|su[bp](?:er)?(?:script)?|title(?:-reference)?|t|guilabel|menuselection|dfn|numref)$/;

/** Splits `label <target>`. */
function splitTarget(text: string): { readonly label: string; readonly target?: string } {
  const start = text.endsWith('>') ? text.lastIndexOf('<') : -1;
  if (start === -1) return { label: text };
  return { label: text.slice(0, start).trim(), target: text.slice(start + 1, -1) };
}

/** Removes the whitespace and the escapes from a target. */
const toUrl = (text: string): string => text.replaceAll(/\\(.)|\s/g, '$1');
/** Whether a target names another target, as `other_` does, and so isn't a URL. */
const isReference = (target: string): boolean => /^(?:`.*`|[^/\\]*)_$/s.test(target);

/** Decodes the argument of a `unicode` directive: `U+00A9 .. copyright sign` becomes `©`. */
const decodeUnicode = (codes: string): string =>
  (codes.split(' .. ', 1)[0] ?? '').replaceAll(/(?:0x|U\+|\\[xu]|&#x)([\da-f]{1,5});?| /gi, (_, hex?: string) =>
    hex === undefined ? '' : String.fromCodePoint(Number.parseInt(hex, 16)),
  );

/** Knows a document's link targets and substitutions, which may be defined after they are used. */
export class RstInline {
  /** A URL, a reference to another target, or '' for a place in this document. */
  private readonly targets = new Map<string, string>();
  private readonly titlesByLabel = new Map<string, string>();
  private readonly substitutions = new Map<string, { readonly kind: string; readonly value: string }>();
  private readonly anonymousTargets: string[] = [];
  private anonymousCount = 0;
  private readonly footnoteNumbers = new Map<string, number>();
  private readonly unnamedCounts = { reference: 0, note: 0 };
  private readonly limit = createExpansionLimit();

  /** @param hasSiteLinks see `RstOptions` */
  constructor(
    lines: readonly string[],
    private readonly hasSiteLinks: boolean,
  ) {
    this.collectDefinitions(lines);
    this.collectInlineTargets(lines);
  }

  /** Collects the definitions and the section titles, and skips comments. */
  private collectDefinitions(lines: readonly string[]): void {
    // A target without a URL refers to whatever follows it, so its name stays here until that has been read.
    let openNames: string[] = [];
    for (let index = 0; index < lines.length; index++) {
      const line = lines[index] ?? '';
      const text = line.trimStart();
      const indent = line.length - text.length;
      const isComment = text === '..' ? lines[index + 1] !== '' : COMMENT.test(text);
      if (isDefinition(text)) {
        const end = findLine(lines, index + 1, (next) => next.search(/\S/) <= indent);
        const rest = lines.slice(index + 1, end).map((next) => next.trim());
        openNames = this.define(text, rest, openNames);
        index = end - 1;
      } else if (isComment) {
        index = findLine(lines, index + 1, (next) => next !== '' && next.search(/\S/) <= indent) - 1;
      } else if (text !== '' && !SECTION_RULE.test(text)) {
        const isTitle = SECTION_RULE.test(lines[index + 1] ?? '');
        if (isTitle && !this.targets.has(normalizeName(text))) this.targets.set(normalizeName(text), '');
        if (isTitle) for (const name of openNames) this.titlesByLabel.set(name, text);
        openNames = [];
      }
    }
  }

  /** A link that includes its URL, such as `Guide <https://example.com>`_, also defines its label as a target. */
  private collectInlineTargets(lines: readonly string[]): void {
    for (const [, text = ''] of lines.join('\n').matchAll(/`([^`]+>)`_(?!_)/g)) {
      const { label, target = '' } = splitTarget(text);
      if (!this.targets.has(normalizeName(label))) this.targets.set(normalizeName(label), target);
    }
  }

  /**
   * Stores a substitution or a link target.
   * @returns the names that still have no URL
   */
  private define(line: string, rest: readonly string[], openNames: string[]): string[] {
    const [, substitution, kind = '', value = ''] = SUBSTITUTION.exec(line) ?? [];
    if (substitution !== undefined) {
      const text = [value, ...rest.filter((next) => !/^:[\w-]+:(?: |$)/.test(next))].join(' ').trim();
      this.substitutions.set(normalizeName(substitution), { kind, value: text });
      return openNames;
    }

    const [, name = '_', firstPart = ''] = TARGET.exec(line) ?? [];
    const target = [firstPart, ...rest].join(' ').trim();
    if (name === '_') this.anonymousTargets.push(target);
    else openNames.push(normalizeName(name.replaceAll(/\\(.)/g, '$1')));
    for (const openName of target === '' ? openNames.slice(-1) : openNames) this.targets.set(openName, target);
    return target === '' ? openNames : [];
  }

  /** Returns a footnote's label, such as `[2]`. Automatic ones (`#` and `*`) are numbered as they first appear. */
  labelFootnote(label: string, use: 'reference' | 'note'): string {
    if (!/^[#*]/.test(label)) return `[${label}]`;
    const key = label.length > 1 ? label : String(this.unnamedCounts[use]++);
    const number = this.footnoteNumbers.get(key) ?? this.footnoteNumbers.size + 1;
    this.footnoteNumbers.set(key, number);
    return `[${number}]`;
  }

  /** Writes a link, following targets that name other targets. Returns only the label if they lead to no URL. */
  private link(label: string, firstTarget: string | undefined): string {
    let target = firstTarget ?? '';
    for (let hops = 0; hops < 5 && isReference(this.limit(target)); hops++)
      target = this.targets.get(normalizeName(target.slice(0, -1))) ?? '';
    return target === '' || isReference(target) ? label : writeLink(label, toUrl(target));
  }

  private convertReference(text: string, suffix: string): string {
    const { label, target } = splitTarget(text);
    if (target !== undefined) return this.link(label === '' ? toUrl(target) : label, target);
    const isAnonymous = suffix === '__';
    return this.link(label, isAnonymous ? this.anonymousTargets[this.anonymousCount++] : `\`${label}\`_`);
  }

  private convertRole(role: string, text: string): string {
    const { label, target } = splitTarget(text);
    const name = target ?? text;
    if (role === 'doc' || role === 'download') {
      const isOnOtherSite = name.includes(':');
      const needsSiteRoot = name.startsWith('/') && !(role === 'doc' && this.hasSiteLinks);
      if (isOnOtherSite || needsSiteRoot) return target === undefined ? name : `${label} (${name})`;
      return writeLink(label, toUrl(name) + (role === 'doc' && !name.endsWith('.rst') ? '.rst' : ''));
    }

    if (/^(?:pep|rfc)$/.test(role) && /^\d+(?:#\S*)?$/.test(name)) {
      const [number = ''] = name.split('#', 1);
      const url =
        role === 'pep' ? `peps.python.org/pep-${number.padStart(4, '0')}` : `www.rfc-editor.org/rfc/rfc${number}`;
      return writeLink(target === undefined ? `${role.toUpperCase()} ${number}` : label, `https://${url}`);
    }

    const title = role === 'ref' && target === undefined ? this.titlesByLabel.get(normalizeName(text)) : undefined;
    if (TEXT_ROLE.test(role)) return this.limit(title ?? label);
    const isWholeTextCode = /^(?:code|literal|math|samp|)$/.test(role) || !/\s</.test(text);
    return writeCodeSpan(isWholeTextCode ? text.replace(/^~(?=\w+\.)/, '') : label);
  }

  private substitute(name: string, canNest: boolean): string | undefined {
    const { kind, value = '' } = this.substitutions.get(normalizeName(name)) ?? {};
    if (kind === undefined || !canNest) return undefined;
    this.limit(value);
    if (kind === 'image') return writeImage(name, toUrl(value));
    if (kind === 'unicode') return decodeUnicode(value);
    return kind === 'replace' ? this.convert(value, false) : '';
  }

  convert(source: string, canNest = true): string {
    let markdown = '';
    let offset = 0;
    for (const match of source.matchAll(INLINE)) {
      markdown += source.slice(offset, match.index) + (this.convertMatch(match.groups ?? {}, canNest) ?? match[0]);
      offset = match.index + match[0].length;
    }
    return markdown + source.slice(offset);
  }

  private convertMatch(groups: Partial<Record<string, string>>, canNest: boolean): string | undefined {
    const { literal, escaped, role, text, suffix = '', substitution, linkSuffix, footnote, name, word } = groups;
    if (literal !== undefined) return writeCodeSpan(literal, 2);
    if (escaped !== undefined) return /\s/.test(escaped) ? '' : undefined;
    if (text !== undefined) {
      if (suffix.startsWith('_')) return this.convertReference(text, suffix);
      return this.convertRole(role ?? suffix.slice(1, -1), text);
    }

    if (substitution !== undefined) {
      const value = this.substitute(substitution, canNest);
      return value === undefined || linkSuffix === undefined ? value : this.link(value, `\`${substitution}\`_`);
    }
    if (footnote !== undefined) return this.labelFootnote(footnote, 'reference');

    if (name !== undefined) {
      const { nameSuffix = '' } = groups;
      const isLink =
        nameSuffix === '__'
          ? this.anonymousCount < this.anonymousTargets.length
          : this.targets.has(normalizeName(name));
      return isLink ? this.convertReference(name, nameSuffix) : undefined;
    }
    return word === undefined || word.includes('://') ? undefined : protectWord(word);
  }
}
