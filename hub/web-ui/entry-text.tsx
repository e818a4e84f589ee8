/** Lays out a field's text or a whole record. This module is loaded lazily when the first entry is displayed. */
import { useSignal } from '@preact/signals';
import type { Token } from 'marked';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { BoundedLexer } from '../../core/entry/bounded-lexer';
import { omitImageData } from '../../core/entry/embedded-images';
import { listFrontMatterRows } from '../../core/entry/front-matter-rows';
import { toAnchorId } from '../../core/entry/page-anchors';
import { lexPage, toVerbatim } from '../../core/entry/page-tokens';
import { renderTokens, type Scope } from './markdown';
import { SectionLink, useSectionScrolling } from './text-anchors';
import { createTextLinks, type PageText } from './text-links';
import { type Heading, TextStructure } from './text-structure';

export interface TextProps {
  /** The part of the field that is shown, which is all of it unless it is very long. */
  readonly text: string;
  readonly source: PageText;
}

const DEFINITION = /^ {0,3}\[[^[\]\n]+\]:\s*\S.*/gm;
const MAX_DEFINITIONS = 500;
const MAX_LEXED_VALUE_LENGTH = 2_000;
/** A record of about two screens gets an outline. */
const MIN_OUTLINED_LENGTH = 3_000;
const MIN_OUTLINE_ITEMS = 3;

const listDefinitions = (texts: readonly string[]): string =>
  texts
    .flatMap((text) => text.match(DEFINITION) ?? [])
    .slice(0, MAX_DEFINITIONS)
    .join('\n\n');

const createScope = (source: PageText, tokens: Token[], isRecord: boolean): Scope => ({
  depth: 0,
  isInLink: false,
  links: createTextLinks(source, isRecord),
  structure: new TextStructure(tokens),
});

/** Reads one field. Its links may be defined in another, usually the last. */
function lexField(text: string, { fields }: PageText): Token[] {
  const lexer = new BoundedLexer();
  const tokens = lexer.blockTokens(text, []);
  // This also reads the inline text of the blocks above.
  lexer.lex(text.includes('[') ? listDefinitions(fields.map((field) => field.text)) : '');
  return tokens;
}

export function FieldText({ text, source }: TextProps): JSX.Element {
  try {
    return renderTokens(lexField(text, source), createScope(source, [], false));
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return renderTokens([toVerbatim(text, 'complex')], createScope(source, [], false));
  }
}

/** A value has no blocks, even if it starts like a list or a heading. */
const lexValue = (text: string): Token[] =>
  text.length > MAX_LEXED_VALUE_LENGTH ? [{ type: 'text', raw: text, text }] : new BoundedLexer().inlineTokens(text);

function renderFrontMatter(frontMatter: string, scope: Scope): JSX.Element {
  return (
    <table class="front-matter" aria-label="Front matter">
      <tbody>
        {listFrontMatterRows(frontMatter).map(([name, value], index) => (
          <tr key={index}>
            {name === '' ? <td /> : <th scope="row">{name}</th>}
            <td>{renderTokens(lexValue(value), scope)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function renderFootnotes(scope: Scope): JSX.Element | null {
  const footnotes = scope.structure.listFootnotes();
  return footnotes.length === 0 ? null : (
    <ol class="footnotes" aria-label="Footnotes">
      {footnotes.map(({ token, isUsed }, index) => (
        <li key={index} id={toAnchorId(`fn-${index + 1}`)}>
          {renderTokens(token.tokens ?? [], scope)}{' '}
          {isUsed ? (
            <SectionLink page={scope.links.source.page} section={`fnref-${index + 1}`} label="Back to the text">
              ↩︎
            </SectionLink>
          ) : null}
        </li>
      ))}
    </ol>
  );
}

/** Lists two levels of headings. A narrow pane shows only the first. */
function renderOutline(headings: readonly Heading[], page: string): JSX.Element | null {
  const isMain = (limit: number): boolean => headings.filter(({ level }) => level <= limit).length >= MIN_OUTLINE_ITEMS;
  const mainLevel = [0, 1].find(isMain);
  if (mainLevel === undefined) return null;
  // A single heading above all others repeats the title.
  const isTitle = mainLevel === 1 && headings.findLastIndex(({ level }) => level === 0) === 0;
  return (
    <nav class="outline" aria-label="Outline">
      <ul>
        {headings
          .slice(isTitle ? 1 : 0)
          .filter(({ level, text }) => level <= mainLevel + 1 && text.trim() !== '')
          .map(({ level, section, text }, index) => (
            <li key={index} class={level > mainLevel ? 'minor' : undefined}>
              <SectionLink page={page} section={section}>
                {text}
              </SectionLink>
            </li>
          ))}
      </ul>
    </nav>
  );
}

/** Agents read the Markdown, which has more than the page shows, such as where each link leads. */
function MarkdownSource({ text }: { readonly text: string }): JSX.Element {
  const isOpen = useSignal(false);
  return (
    <details class="source" onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>Markdown source</summary>
      {isOpen.value ? <pre>{text}</pre> : null}
    </details>
  );
}

/** Adds a mark above the last block that starts before the offset. */
function markPassage(tokens: readonly Token[], text: string, offset: number): Token[] {
  let end = 0;
  let markIndex = 0;
  for (const [index, { type, raw }] of tokens.entries()) {
    const start = type === 'space' ? -1 : text.indexOf(raw.trim(), end);
    if (start >= offset) break;
    if (start === -1) continue;
    end = start + raw.trim().length;
    markIndex = index;
  }
  return tokens.toSpliced(markIndex, 0, { type: 'passage', raw: '' });
}

export function RecordText({ text, source }: TextProps): JSX.Element {
  const { page, front_matter: frontMatter, fields, passageOffset } = source;
  const wholeText = fields[0]?.text ?? '';
  const tokens = useMemo(() => {
    const body = text.split('\n').slice(frontMatter?.split('\n').length ?? 0);
    return lexPage(`${listDefinitions([omitImageData(wholeText).slice(text.length)])}\n\n${body.join('\n')}`);
  }, [text, wholeText, frontMatter]);
  useSectionScrolling(page, passageOffset);
  const scope = createScope(source, tokens, true);
  const content = renderTokens(passageOffset === undefined ? tokens : markPassage(tokens, text, passageOffset), scope);
  return (
    <>
      {frontMatter === undefined
        ? null
        : renderFrontMatter(frontMatter.slice(0, text.length), createScope(source, [], true))}
      {text.length < MIN_OUTLINED_LENGTH ? null : renderOutline(scope.structure.headings, page)}
      {content}
      {renderFootnotes(scope)}
      <MarkdownSource text={wholeText} />
    </>
  );
}
