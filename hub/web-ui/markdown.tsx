/**
 * Renders untrusted Markdown by mapping tokens to elements. Raw HTML is never inserted, so an entry can create only the
 * elements listed in this file. This module is loaded lazily when the first entry is displayed.
 */
import { Lexer, type Token, type Tokens } from 'marked';
import type { ComponentChildren, JSX } from 'preact';
import { splitAtPaths } from '../../core/entry/path-words';
import { decodeText, toSafeLink, MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import type { EntryDetail, EntryLink } from '../../core/protocol/web-api';
import { Link } from './components';
import { Diagram } from './diagram';
import { entryHref } from './state';

interface Scope {
  readonly depth: number;
  readonly isInLink: boolean;
  /** Only a record has sections of its own, and so subsections. */
  readonly isRecord: boolean;
  readonly counts: { diagrams: number };
  readonly paths: ReadonlyMap<string, EntryLink | string>;
}

const NO_PATHS: Scope['paths'] = new Map();

/** Shows the URL and title of a link or image, which would otherwise be visible only in the Markdown source. */
const renderDestination = ({ href, title }: Tokens.Link | Tokens.Image, suffix = ''): JSX.Element => (
  <span class="host"> ({[href + suffix, ...(title ? [`"${title}"`] : [])].join(' ')})</span>
);

const renderExternalLink = (href: string, children: ComponentChildren): JSX.Element => (
  <a href={href} target="_blank" rel="noopener noreferrer">
    {children}
  </a>
);

/** Links a path. The entry's author names the code host, so the reader must see which one it is. */
function renderPath(
  children: ComponentChildren,
  target: EntryLink | string | undefined,
  link?: Tokens.Link | Tokens.Image,
): JSX.Element {
  const host = typeof target === 'string' ? ` on ${new URL(target).host}` : '';
  return (
    <>
      {target === undefined ? (
        children
      ) : typeof target === 'string' ? (
        renderExternalLink(target, children)
      ) : (
        <Link href={entryHref(target.sequence)} title={target.title}>
          {children}
        </Link>
      )}
      {link ? renderDestination(link, host) : host && <span class="host">{host}</span>}
    </>
  );
}

/** An image is a link too, because loading it would tell its host who is reading. */
function renderLink(link: Tokens.Link | Tokens.Image, children: ComponentChildren, { paths }: Scope): JSX.Element {
  const url = toSafeLink(link.href);
  const isBare = link.text === link.href && !link.title;
  if (url === undefined) return renderPath(children, paths.get(link.href), isBare ? undefined : link);
  return (
    <>
      {renderExternalLink(url.href, children)}
      {isBare ? <span class="host"> ({url.host})</span> : renderDestination(link)}
    </>
  );
}

function renderList({ ordered, start, items }: Tokens.List, scope: Scope): JSX.Element {
  const children = items.map((item, index) => (
    <li key={index} class={item.task ? 'task' : undefined}>
      {item.task ? <span class="box">{item.checked === true ? '☑ ' : '☐ '}</span> : null}
      {renderTokens(item.tokens, scope)}
    </li>
  ));
  return ordered ? <ol start={start === '' ? 1 : start}>{children}</ol> : <ul>{children}</ul>;
}

function renderTable({ header, rows }: Tokens.Table, scope: Scope): JSX.Element {
  const renderRow = (cells: readonly Tokens.TableCell[], Cell: 'th' | 'td', key?: number): JSX.Element => (
    <tr key={key}>
      {cells.map((cell, index) => (
        <Cell key={index}>{renderTokens(cell.tokens, scope)}</Cell>
      ))}
    </tr>
  );
  return (
    <div class="wide" tabIndex={0} role="group" aria-label="Table">
      <table>
        <thead>{renderRow(header, 'th')}</thead>
        <tbody>{rows.map((row, index) => renderRow(row, 'td', index))}</tbody>
      </table>
    </div>
  );
}

/** Tokens that map directly to a container element. */
const CONTAINER_TAGS: Readonly<Partial<Record<string, 'p' | 'h3' | 'strong' | 'em' | 'del' | 'blockquote'>>> = {
  paragraph: 'p',
  heading: 'h3',
  strong: 'strong',
  em: 'em',
  del: 'del',
  blockquote: 'blockquote',
};

function renderToken(token: Token, scope: Scope): ComponentChildren {
  if (scope.depth > MAX_MARKDOWN_DEPTH) return token.raw;
  const { type, tokens, text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  const isLink = type === 'link' || type === 'image';
  const innerScope = { ...scope, depth: scope.depth + 1, isInLink: scope.isInLink || isLink };
  const paths = scope.isInLink ? NO_PATHS : scope.paths;
  const inner = renderTokens(tokens ?? [], innerScope);
  if (type === 'heading' && scope.isRecord && (token as Tokens.Heading).depth > 2) return <h4>{inner}</h4>;
  const Tag = CONTAINER_TAGS[type];
  if (Tag !== undefined) return <Tag>{inner}</Tag>;
  switch (type) {
    case 'space':
    case 'checkbox':
      return null;
    // Agents read the raw Markdown, so users must also see the parts that rendering would normally hide.
    case 'def':
      return <p class="host">{token.raw.trim()}</p>;
    case 'text':
    case 'escape':
      return tokens === undefined
        ? splitAtPaths(decodeText(token as Tokens.Text), paths).map(([part, target]) => renderPath(part, target))
        : inner;
    case 'codespan':
      return renderPath(<code>{text}</code>, paths.get(text));
    case 'code':
      if (lang === 'mermaid') return <Diagram source={text} index={scope.counts.diagrams++} />;
      return (
        <pre tabIndex={0}>
          {lang ? <span class="host">{`${lang}\n`}</span> : null}
          <code>{text}</code>
        </pre>
      );
    case 'br':
      return <br />;
    case 'hr':
      return <hr />;
    case 'list':
      return renderList(token as Tokens.List, innerScope);
    case 'table':
      return renderTable(token as Tokens.Table, innerScope);
    case 'link':
      return renderLink(token as Tokens.Link, inner, scope);
    case 'image': {
      const label = text === '' ? 'Image' : ['Image: ', inner];
      const image = token as Tokens.Image;
      return scope.isInLink ? [label, renderDestination(image)] : renderLink(image, label, scope);
    }
    default:
      return token.raw;
  }
}

const renderTokens = (tokens: readonly Token[], scope: Scope): JSX.Element => (
  <>{tokens.map((token) => renderToken(token, scope))}</>
);

const DEFINITION = /^ {0,3}\[[^[\]\n]+\]:\s*\S.*/gm;
const MAX_DEFINITIONS = 500;

/** Reads one field. Its links may be defined in another, usually the last. */
function lexField(text: string, { fields }: EntryDetail): readonly Token[] {
  const lexer = new Lexer();
  const tokens = lexer.blockTokens(text, []);
  const definitions = text.includes('[') ? fields.flatMap((field) => field.text.match(DEFINITION) ?? []) : [];
  // This also reads the inline text of the blocks above.
  lexer.lex(definitions.slice(0, MAX_DEFINITIONS).join('\n\n'));
  return tokens;
}

export function Markdown({ text, entry }: { readonly text: string; readonly entry: EntryDetail }): JSX.Element {
  try {
    return renderTokens(lexField(text, entry), {
      depth: 0,
      counts: { diagrams: 0 },
      isInLink: false,
      isRecord: entry.authors !== undefined,
      paths: new Map(entry.paths),
    });
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return <pre tabIndex={0}>{text}</pre>;
  }
}
