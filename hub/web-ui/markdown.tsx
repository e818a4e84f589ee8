/**
 * Renders untrusted Markdown by mapping tokens to elements. Raw HTML is never inserted, so an entry can create only the
 * elements and attributes listed in this file.
 */
import type { Token, Tokens } from 'marked';
import { type ComponentChildren, h, type JSX } from 'preact';
import { EMBEDDED_IMAGE_NOTE, isOmittedImage } from '../../core/entry/embedded-images';
import { type ElementToken, nestElements } from '../../core/entry/html-tokens';
import { toAnchorId } from '../../core/entry/page-anchors';
import type { FootnoteToken, VerbatimToken } from '../../core/entry/page-tokens';
import { MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import { colorCode } from './code-colors';
import { Diagram } from './diagram';
import { SectionLink } from './text-anchors';
import {
  type Destination,
  linkText,
  renderDestination,
  renderLink,
  renderNote,
  renderPath,
  type TextLinks,
} from './text-links';
import type { TextStructure } from './text-structure';
import { decodeProse } from '../../core/entry/text-symbols';

export interface Scope {
  readonly depth: number;
  readonly isInLink: boolean;
  readonly links: TextLinks;
  readonly structure: TextStructure;
}

/** A cell with more text gets a minimum width, so that a wide table scrolls instead of becoming very tall. */
const LONG_CELL_LENGTH = 30;

function toPlainText(tokens: readonly Token[], depth = 0): string {
  const texts = tokens.map((token) => {
    const { type, tokens: children, text = '' } = token as Tokens.Generic & { readonly text?: string };
    if (children !== undefined) return depth > MAX_MARKDOWN_DEPTH ? token.raw : toPlainText(children, depth + 1);
    return type === 'html' ? '' : type === 'text' ? decodeProse({ raw: token.raw, text }) : text;
  });
  return texts.join('');
}

function renderHeading(depth: number, tokens: readonly Token[], scope: Scope): JSX.Element {
  const children = renderTokens(tokens, scope);
  if (!scope.links.isRecord) return <h3>{children}</h3>;
  const { level, section } = scope.structure.addHeading(depth, toPlainText(tokens));
  return h(`h${Math.min(level + 2, 6)}`, { id: toAnchorId(section) }, children);
}

function renderList({ ordered, start, items }: Tokens.List, scope: Scope): JSX.Element {
  const children = items.map(({ task, checked = false, tokens }, index) => (
    <li key={index} class={task ? 'task' : undefined}>
      {task ? (
        <span class="box" role="checkbox" aria-checked={checked} aria-disabled aria-label="Done">
          {checked ? '✓' : ''}
        </span>
      ) : null}
      {renderTokens(tokens, scope)}
    </li>
  ));
  return ordered ? <ol start={start === '' ? 1 : start}>{children}</ol> : <ul>{children}</ul>;
}

const renderScrollingTable = (children: ComponentChildren): JSX.Element => (
  <div class="wide" tabIndex={0} role="group" aria-label="Table">
    <table>{children}</table>
  </div>
);

function renderTable({ header, rows }: Tokens.Table, scope: Scope): JSX.Element {
  const renderRow = (cells: readonly Tokens.TableCell[], Cell: 'th' | 'td', key?: number): JSX.Element => (
    <tr key={key}>
      {cells.map(({ tokens, align }, index) => (
        <Cell key={index} data-align={align} class={toPlainText(tokens).length > LONG_CELL_LENGTH ? 'long' : undefined}>
          {renderTokens(tokens, scope)}
        </Cell>
      ))}
    </tr>
  );
  return renderScrollingTable(
    <>
      {header.every(({ text }) => text === '') ? null : <thead>{renderRow(header, 'th')}</thead>}
      <tbody>{rows.map((row, index) => renderRow(row, 'td', index))}</tbody>
    </>,
  );
}

function renderCode({ text, lang = '' }: Tokens.Code, { links, structure }: Scope): JSX.Element {
  const [language = ''] = lang.toLowerCase().split(/[\s{]/, 1);
  const label = lang === '' || links.isRecord ? null : <span class="host">{`${lang}\n`}</span>;
  if (language === 'mermaid')
    return (
      <>
        {lang === language ? null : label}
        <Diagram source={text} index={structure.addDiagram()} />
      </>
    );
  return (
    <pre tabIndex={0}>
      {label}
      <code>{colorCode(text, language)}</code>
    </pre>
  );
}

const ALERT_MARKER = /^\[!(note|tip|important|warning|caution)\][ \t]*(?:\n|$)/i;

/** Renders a quote, or one of GitHub's alerts, which is a quote that starts with a line such as `[!NOTE]`. */
function renderQuote({ tokens }: Tokens.Blockquote, scope: Scope): JSX.Element {
  const [paragraph, ...blocks] = tokens;
  const [first, ...inline] = paragraph?.type === 'paragraph' ? (paragraph.tokens ?? []) : [];
  const [marker = '', kind] = ALERT_MARKER.exec(first?.type === 'text' ? first.raw : '') ?? [];
  if (kind === undefined) return <blockquote>{renderTokens(tokens, scope)}</blockquote>;
  const { raw, text } = first as Tokens.Text;
  const rest = [
    { type: 'text', raw, text: text.slice(marker.length) },
    ...inline.slice(inline[0]?.type === 'br' && raw === marker ? 1 : 0),
  ];
  return (
    <div class={`callout callout-${kind.toLowerCase()}`} role="note">
      <p class="callout-title">{kind.toLowerCase()}</p>
      {raw === marker && inline.length === 0 ? null : <p>{renderTokens(rest, scope)}</p>}
      {renderTokens(blocks, scope)}
    </div>
  );
}

function renderAnchor(link: Omit<Destination, 'text'>, tokens: readonly Token[], scope: Scope): ComponentChildren {
  const children = renderTokens(tokens, { ...scope, isInLink: true });
  return scope.isInLink ? children : renderLink({ ...link, text: toPlainText(tokens) }, children, scope.links);
}

function renderImage(image: Destination, { isInLink, links }: Scope): ComponentChildren {
  if (links.isRecord && isOmittedImage(image.href))
    return [image.text === '' ? 'Image' : `Image: ${image.text}`, renderNote(EMBEDDED_IMAGE_NOTE)];
  const name = image.text || (links.isRecord ? (image.href.split(/[?#]/, 1)[0]?.split('/').at(-1) ?? '') : '');
  const label = name === '' ? 'Image' : `Image: ${name}`;
  if (isInLink) return [label, !links.isRecord && renderDestination(image)];
  const isDeadPath = !/^(?:$|#|\/\/)/.test(image.href) && !URL.canParse(image.href) && !links.paths.has(image.href);
  if (isDeadPath) return [label, renderDestination(image, ' in the repository; the hub has no images')];
  return renderLink({ ...image, text: 'Image:' }, label, links);
}

/** The HTML elements that a record may create as they are. Any other that `nestElements` accepts shows its content. */
const PLAIN_ELEMENT =
  /^(?:[bipsu]|blockquote|caption|code|d[dlt]|del|div|em|fig(?:ure|caption)|ins|kbd|li|mark|[ou]l|samp|small|strong|su[bp]|summary|t(?:body|foot|head|r)|var)$/;
const RENAMED_ELEMENTS = new Map([
  ['tt', 'code'],
  ['strike', 's'],
  ['center', 'div'],
]);

const MAX_CELL_SPAN = 50;

function renderElement({ name, attributes, tokens }: ElementToken, scope: Scope): ComponentChildren {
  const href = attributes.get('href');
  const title = attributes.get('title');
  if (href !== undefined) return renderAnchor({ href, title }, tokens, scope);
  if (name === 'img')
    return renderImage({ href: attributes.get('src') ?? '', text: attributes.get('alt') ?? '' }, scope);
  if (name === 'br' || name === 'hr') return h(name, {});
  if (/^h\d$/.test(name)) return renderHeading(Number(name[1]), tokens, scope);
  const children = renderTokens(tokens, scope);
  const getNumber = (key: string): number | undefined =>
    Number(/^\d{1,6}$/.exec(attributes.get(key) ?? '')?.[0]) || undefined;
  const getSpan = (key: string): number => Math.min(getNumber(key) ?? 1, MAX_CELL_SPAN);
  if (name === 'td' || name === 'th')
    return h(name, { colSpan: getSpan('colspan'), rowSpan: getSpan('rowspan') }, children);
  if (name === 'table') return renderScrollingTable(children);
  if (name === 'details') return <details open={attributes.has('open')}>{children}</details>;
  if (name === 'pre') return <pre tabIndex={0}>{children}</pre>;
  const tag = RENAMED_ELEMENTS.get(name) ?? name;
  return PLAIN_ELEMENT.test(tag) ? h(tag, tag === 'ol' ? { start: getNumber('start') } : {}, children) : children;
}

function renderFootnoteUse({ label, raw }: FootnoteToken, { structure, links, isInLink }: Scope): ComponentChildren {
  const use = structure.footnotes.addUse(label);
  if (use === undefined) return raw;
  const { number, isFirst } = use;
  const id = isFirst ? toAnchorId(`fnref-${number}`) : undefined;
  return (
    <sup>
      {isInLink ? (
        number
      ) : (
        <SectionLink page={links.source.page} section={`fn-${number}`} id={id} label={`Footnote ${number}`}>
          {number}
        </SectionLink>
      )}
    </sup>
  );
}

/** Tokens that map directly to a container element. */
const CONTAINER_TAGS: Readonly<Partial<Record<string, 'p' | 'strong' | 'em' | 'del'>>> = {
  paragraph: 'p',
  strong: 'strong',
  em: 'em',
  del: 'del',
};

function renderToken(token: Token, outerScope: Scope): ComponentChildren {
  if (outerScope.depth > MAX_MARKDOWN_DEPTH) return token.raw;
  const { type, tokens, text } = token as Tokens.Generic & { readonly text: string };
  const scope = { ...outerScope, depth: outerScope.depth + 1 };
  const { links, isInLink, structure } = scope;
  const Tag = CONTAINER_TAGS[type];
  if (Tag !== undefined) return <Tag>{renderTokens(tokens ?? [], scope)}</Tag>;
  switch (type) {
    case 'space':
    case 'checkbox':
      return null;
    // Agents read the raw Markdown, so users must also see the parts that rendering would normally hide.
    case 'def':
      return links.isRecord ? null : <p class="host">{token.raw.trim()}</p>;
    case 'comment':
      return <span class="host">{token.raw}</span>;
    case 'text':
    case 'escape': {
      if (tokens !== undefined) return renderTokens(tokens, scope);
      const prose = decodeProse(token as Tokens.Text);
      return isInLink ? prose : linkText(prose, links);
    }
    case 'codespan':
      return renderPath(
        <code>{text}</code>,
        isInLink ? undefined : (links.paths.get(text) ?? links.citations.get(text)),
      );
    case 'code':
      return renderCode(token as Tokens.Code, scope);
    case 'verbatim':
      return (
        <>
          <p class="host">{(token as VerbatimToken).reason}</p>
          <pre class="verbatim">{token.raw.trim()}</pre>
        </>
      );
    case 'passage':
      return <span id="passage" />;
    case 'br':
      return <br />;
    case 'hr':
      return <hr />;
    case 'heading':
      return renderHeading((token as Tokens.Heading).depth, tokens ?? [], scope);
    case 'blockquote':
      return renderQuote(token as Tokens.Blockquote, scope);
    case 'list':
      return renderList(token as Tokens.List, scope);
    case 'table':
      return renderTable(token as Tokens.Table, scope);
    case 'link':
      return renderAnchor(token as Tokens.Link, tokens ?? [], scope);
    case 'image':
      return renderImage(token as Tokens.Image, scope);
    case 'element': {
      const { attributes } = token as ElementToken;
      const anchor = attributes.get('id') ?? attributes.get('name');
      return [anchor !== undefined && <span id={toAnchorId(anchor)} />, renderElement(token as ElementToken, scope)];
    }
    case 'footnoteUse':
      return renderFootnoteUse(token as FootnoteToken, scope);
    case 'footnote':
      return structure.footnotes.has(token) ? null : <p>{token.raw}</p>;
    default:
      return token.raw;
  }
}

/** Only a record's HTML becomes elements. Any other entry shows it as text. */
export const renderTokens = (tokens: readonly Token[], scope: Scope): JSX.Element => (
  <>{(scope.links.isRecord ? nestElements(tokens) : tokens).map((token) => renderToken(token, scope))}</>
);
