/**
 * Renders an entry's text as a code host would. It builds every element itself, so the text can create only those that
 * this file and `html-tokens.ts` list. This module has no side effects.
 */
import type { Token, Tokens } from 'marked';
import { Footnotes, HeadingSlugs, toAnchorId } from '../../core/entry/page-anchors';
import { decodeText, MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { splitAtReferences } from '../../core/lifecycle/references';
import { splitField } from './entry-markdown';
import { type ElementToken, nestElements } from '../../core/entry/html-tokens';
import { type PageLinks, renderCodeSpan, renderEntryLink, renderImage, renderLink, renderText } from './inline-html';
import type { PageBlock } from './page-blocks';
import { codeToHtml, escapeHtml } from './page-html';
import type { FootnoteToken, VerbatimToken } from '../../core/entry/page-tokens';

export interface Heading {
  readonly level: number;
  readonly id: string;
  /** As plain text. */
  readonly text: string;
}

interface Scope {
  readonly depth: number;
  readonly isInLink?: boolean;
}

interface TextOptions {
  readonly links: PageLinks;
  /** A record keeps its own outline, and a bold label in it is only text. */
  readonly isRecord: boolean;
  /** Gets the class `passage`. */
  readonly passage?: PageBlock | undefined;
  readonly renderCode: (code: Tokens.Code) => string;
}

/** HTML tables and lists take several levels each. */
const MAX_DEPTH = 3 * MAX_MARKDOWN_DEPTH;
const ALERT = /^\[!(note|tip|important|warning|caution)\][ \t]*(?:\n|$)/i;
const SIMPLE_TAGS: Readonly<Partial<Record<string, string>>> = { strong: 'strong', em: 'em', del: 'del' };
/** The attributes that an author's element keeps, with the values that they may have. */
const KEPT_ATTRIBUTES = Object.entries({
  ...{ align: /^(?:left|center|right)$/, open: /^(?:open|true)?$/ },
  ...{ colspan: /^\d\d?$/, rowspan: /^\d\d?$/, start: /^\d{1,9}$/ },
});

const nest = (scope: Scope): Scope => ({ ...scope, depth: scope.depth + 1 });

function toPlainText(tokens: readonly Token[]): string {
  const getText = (token: Token): string => {
    const { type, raw, tokens: children, text = '' } = token as Tokens.Generic & { readonly text?: string };
    if (type === 'element' && (token as ElementToken).name === 'img') return 'Image';
    if (type === 'image') return `Image: ${text}`;
    if (children !== undefined) return toPlainText(children);
    return type === 'html' || type === 'comment' ? '' : decodeText({ raw, text });
  };
  return tokens.map(getText).join('');
}

/** Agents read the raw Markdown, so users must be able to see the parts that a code host hides. */
export const renderComment = (text: string): string =>
  `<details class="comment"><summary>Comment</summary>${escapeHtml(text)}</details>`;

/** Use one instance for one page, because it numbers the headings and footnotes. */
export class TextRenderer {
  /** Those at the top level of what was rendered so far. */
  readonly headings: Heading[] = [];
  private readonly slugs = new HeadingSlugs();
  private readonly footnotes: Footnotes;
  private readonly hasHeadings: boolean;
  /** The page's title is the only first-level heading, so sections that are written as titles move down. */
  private readonly levelShift: number;

  constructor(
    private readonly tokens: readonly Token[],
    private readonly options: TextOptions,
  ) {
    const levels = tokens.flatMap((token) => (token.type === 'heading' ? (token as Tokens.Heading).depth : []));
    this.hasHeadings = levels.length > 0;
    this.levelShift = Number(levels.filter((level) => level === 1).length > 1);
    this.footnotes = new Footnotes(tokens);
  }

  render(): string {
    return this.renderTokens(this.tokens, { depth: 0 }) + this.renderFootnotes();
  }

  renderInline(tokens: readonly Token[]): string {
    return this.renderTokens(tokens, { depth: 1 });
  }

  /** @returns `undefined` unless the field refers to other entries */
  renderReferences(name: string, value: string): string | undefined {
    const { links } = this.options;
    return splitAtReferences(name, value, links.resolve)
      ?.map((part) =>
        typeof part === 'string'
          ? escapeHtml(part)
          : renderEntryLink(escapeHtml(toPlainTitle(part.title)), part, links),
      )
      .join('');
  }

  private renderTokens(tokens: readonly Token[] | undefined, scope: Scope): string {
    return nestElements(tokens ?? [])
      .map((token) => this.markPassage(token, this.renderToken(token, scope)))
      .join('');
  }

  private markPassage(block: PageBlock, html: string): string {
    return block === this.options.passage ? `<div class="passage">${html}</div>` : html;
  }

  private renderToken(token: Token, scope: Scope): string {
    const { type, raw, tokens, text = '' } = token as Tokens.Generic & { readonly text?: string };
    if (scope.depth > MAX_DEPTH) return escapeHtml(type === 'element' ? toPlainText([token]) : raw);
    const links = scope.isInLink === true ? undefined : this.options.links;
    const renderChildren = (): string => this.renderTokens(tokens, nest(scope));
    const tag = SIMPLE_TAGS[type];
    if (tag !== undefined) return `<${tag}>${renderChildren()}</${tag}>`;
    switch (type) {
      case 'space':
        return '';
      case 'text':
        return tokens === undefined ? renderText(decodeText({ raw, text }), links) : renderChildren();
      case 'escape':
        return escapeHtml(text);
      case 'codespan':
        return renderCodeSpan(text, links);
      case 'br':
      case 'hr':
        return `<${type}>`;
      case 'checkbox':
        return `<input type="checkbox" disabled${(token as Tokens.Checkbox).checked ? ' checked' : ''}> `;
      case 'link':
        return this.renderLink(token as Tokens.Link, scope);
      case 'image':
        return renderImage(token as Tokens.Image, this.options.links, links === undefined);
      case 'heading':
        return this.renderHeading((token as Tokens.Heading).depth, tokens ?? [], scope);
      case 'paragraph':
        return this.renderField(token as Tokens.Paragraph, scope) ?? `<p>${renderChildren()}</p>`;
      case 'code':
        return this.options.renderCode(token as Tokens.Code);
      case 'verbatim':
        return `<p class="muted">${(token as VerbatimToken).reason}</p><pre class="verbatim"><code>${escapeHtml(raw.trim())}</code></pre>`;
      case 'blockquote':
        return this.renderQuote(tokens ?? [], nest(scope));
      case 'list':
        return this.renderList(token as Tokens.List, nest(scope));
      case 'table':
        return this.renderTable(token as Tokens.Table, nest(scope));
      case 'element':
        return this.renderElement(token as ElementToken, scope);
      case 'footnoteUse':
        return this.renderFootnoteUse(token as FootnoteToken);
      case 'footnote':
        return this.footnotes.has(token) ? '' : `<p>${escapeHtml(raw)}</p>`;
      case 'comment':
        // A paragraph can't hold a `details` element.
        return (token as Tokens.HTML).block ? renderComment(text) : `<small class="muted">${escapeHtml(raw)}</small>`;
      case 'def':
        return `<p class="muted">${codeToHtml(raw.trim())}</p>`;
      default:
        return escapeHtml(raw);
    }
  }

  private renderLink({ href, title, tokens }: Pick<Tokens.Link, 'href' | 'title' | 'tokens'>, scope: Scope): string {
    const label = this.renderTokens(tokens, { ...nest(scope), isInLink: true });
    const links = scope.isInLink === true ? undefined : this.options.links;
    return renderLink(label, { href, title, text: toPlainText(tokens) }, links);
  }

  private toHeading(level: number, tokens: readonly Token[], scope: Scope): string {
    const text = toPlainText(tokens).trim();
    const id = toAnchorId(this.slugs.add(text));
    if (scope.depth === 0 && text !== '') this.headings.push({ level, id, text });
    return `<h${level} id="${escapeHtml(id)}">${this.renderTokens(tokens, nest(scope))}</h${level}>`;
  }

  /** An entry's own headings are ranked below the names of its fields. */
  private renderHeading(depth: number, tokens: readonly Token[], scope: Scope): string {
    const level = this.options.isRecord ? Math.min(6, Math.max(2, depth + this.levelShift)) : 4;
    return this.toHeading(level, tokens, scope);
  }

  /** Puts a field's name on its own line above the value. @returns `undefined` for any other paragraph */
  private renderField({ raw, tokens }: Tokens.Paragraph, scope: Scope): string | undefined {
    const field = this.options.isRecord || scope.depth > 0 ? undefined : splitField(tokens);
    if (field === undefined) return undefined;
    const [, name = '', text = ''] = /^\*\*(\w+)\*\*: (.+)$/.exec(raw.trimEnd()) ?? [];
    const value = this.renderReferences(name, text) ?? this.renderInline(field.value);
    if (this.hasHeadings) return this.toHeading(3, field.name, scope) + (value && `<p>${value}</p>`);
    return `<p><strong>${this.renderInline(field.name)}</strong>${value && `<br>${value}`}</p>`;
  }

  private renderQuote(tokens: readonly Token[], scope: Scope): string {
    const [paragraph, ...blocks] = tokens;
    const [first, ...inline] = paragraph?.type === 'paragraph' ? (paragraph.tokens ?? []) : [];
    const [marker, kind = ''] = ALERT.exec(first?.type === 'text' ? first.raw : '') ?? [];
    if (marker === undefined) return `<blockquote>${this.renderTokens(tokens, scope)}</blockquote>`;
    const { raw, text } = first as Tokens.Text;
    const rest = { type: 'text', raw, text: text.slice(marker.length) };
    const lead = this.renderTokens([rest, ...inline], scope).replace(/^<br>/, '');
    const title = `<p class="alert-title">${kind.charAt(0).toUpperCase()}${kind.slice(1).toLowerCase()}</p>`;
    const body = (lead && `<p>${lead}</p>`) + this.renderTokens(blocks, scope);
    return `<blockquote class="alert ${kind.toLowerCase()}-alert">${title}${body}</blockquote>`;
  }

  private renderList({ ordered, start, items }: Tokens.List, scope: Scope): string {
    const html = items
      .map(
        (item) =>
          `<li${item.task ? ' class="task"' : ''}>${this.markPassage(item, this.renderTokens(item.tokens, scope))}</li>`,
      )
      .join('');
    return ordered ? `<ol start="${start === '' ? 1 : start}">${html}</ol>` : `<ul>${html}</ul>`;
  }

  private renderTable({ header, rows }: Tokens.Table, scope: Scope): string {
    const renderCell = ({ tokens, align, header: isHeader }: Tokens.TableCell): string => {
      const tag = isHeader ? 'th' : 'td';
      return `<${tag}${align === null ? '' : ` align="${align}"`}>${this.renderTokens(tokens, scope)}</${tag}>`;
    };
    const renderRow = (cells: readonly Tokens.TableCell[]): string =>
      `<tr${cells === this.options.passage ? ' class="passage"' : ''}>${cells.map(renderCell).join('')}</tr>`;
    return `<table tabindex="0"><thead>${renderRow(header)}</thead><tbody>${rows.map(renderRow).join('')}</tbody></table>`;
  }

  private renderElement({ name, attributes, tokens }: ElementToken, scope: Scope): string {
    const href = attributes.get('href');
    const title = attributes.get('title');
    const anchor = attributes.get('id') ?? attributes.get('name');
    const target = anchor === undefined ? '' : `<span id="${escapeHtml(toAnchorId(anchor))}"></span>`;
    if (name === 'a' && href !== undefined)
      return target + this.renderLink({ href, title: title ?? null, tokens }, scope);
    if (name === 'img') {
      const image = { href: attributes.get('src') ?? '', title, text: attributes.get('alt') ?? '' };
      return renderImage(image, this.options.links, scope.isInLink === true, attributes.get('width'));
    }
    if (/^h\d$/.test(name)) return target + this.renderHeading(Number(name[1]), tokens, scope);
    const html = this.renderTokens(tokens, nest(scope));
    if (/^(?:a|picture|source|col|colgroup)$/.test(name)) return target + html;
    if (/^(?:[bh]r|wbr)$/.test(name)) return `<${name}>`;
    const kept = KEPT_ATTRIBUTES.flatMap(([key, pattern]) => {
      const value = attributes.get(key);
      return value !== undefined && pattern.test(value) ? ` ${key}="${value}"` : [];
    });
    return `<${name}${kept.join('')}>${target}${html}</${name}>`;
  }

  private renderFootnoteUse({ raw, label }: FootnoteToken): string {
    const use = this.footnotes.addUse(label);
    if (use === undefined) return escapeHtml(raw);
    const { number, isFirst } = use;
    return `<sup><a href="#note-${number}"${isFirst ? ` id="use-${number}"` : ''}>${number}</a></sup>`;
  }

  /** A footnote that nothing refers to comes last, because agents read it too. */
  private renderFootnotes(): string {
    const items: string[] = [];
    // The map grows during this loop, if a footnote uses another.
    for (const [{ tokens }, number] of this.footnotes.used) {
      const backLink = ` <a href="#use-${number}" aria-label="Back to the text">↩\uFE0E</a>`;
      const html = this.renderTokens(tokens, { depth: 1 }).replace(/(?:<\/p>)?$/, `${backLink}$&`);
      items.push(`<li id="note-${number}">${html}</li>`);
    }
    const unused = this.footnotes.listUnused();
    items.push(...unused.map(({ tokens }) => `<li>${this.renderTokens(tokens, { depth: 1 })}</li>`));
    return items.length === 0 ? '' : `<ol class="footnotes">${items.join('')}</ol>`;
  }
}
