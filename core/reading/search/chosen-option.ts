/**
 * Adds an option's name to a sentence that has only its "key": its number or letter. In a search result, "We chose
 * option B" says nothing without the record's list of options.
 */

import { type MarkdownBlock, scanBlocks } from '../../base/blocks';
import { toTitle } from '../../documents/guides/page-title';
import { decodeEntities } from '../../model/entry/text-symbols';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_CONVERTED_CHARS, splitSentences } from '../../model/fields/plain';

const WORD = '(?:[Oo]ption|[Aa]lternative|[Aa]pproach|[Ss]olution|[Pp]roposal|[Vv]ariant|OPTION)';
const KEY = String.raw`(\d{1,2}[a-z]?|[A-Z])`;
/** Matches `option 2` and `Chosen option: "B"`, unless a description follows. */
const MENTION = new RegExp(
  String.raw`\b${WORD}(?: #?|: ["“]?)${KEY}(?![\p{L}\p{N}]|[.-]\w)["”]?(?=$|[,;]|\.(?:$| )| (?:because|since|as|is|was|has|and|but|for|with|due|which|over|will|in|to)\b)`,
  'gu',
);
/** Matches `Option 2: Cold storage` and `B) Cold storage`. */
const DEFINITION = new RegExp(
  String.raw`^(?:(${WORD}) #?|[([])?${KEY}(?:[.:)\]]+ | [-–—:] |(?<=${WORD} #?\w+)[ ,] ?)(?:[-–—] )?(.+)`,
);
const OPTIONS_HEADING = new RegExp(WORD, 'i');
const MAX_NAME_LENGTH = 100;
const MAX_SCANNED_LENGTH = 4 * MAX_CONVERTED_CHARS;

function readFirstLine(document: string, block: MarkdownBlock): string {
  let { start, end } = block;
  if (block.kind === 'heading') {
    start = block.textStart;
    end = block.textEnd;
  }
  if (block.kind === 'item') start = block.contentStart;

  const [line = ''] = document.slice(start, end).split('\n', 1);
  // Every list of entries may get here, and the lexer is slow to load.
  return decodeEntities(toTitle(line));
}

/** Finds the options' names by their keys. A bare key such as `B)` is taken only under a heading about options. */
function listOptions(document: string): ReadonlyMap<string, string> {
  // A definition with a word, as in "Option 2: …", wins over one with the same bare key, as in "2. …".
  const withWord = new Map<string, string>();
  const withBareKey = new Map<string, string>();
  // The level of the heading about options that the current block is under, if any.
  let optionsLevel: number | undefined;
  let itemCount = 0;

  for (const block of scanBlocks(document)) {
    if (block.kind === 'code' || block.kind === 'html' || block.depth > 0) continue;
    const text = readFirstLine(document, block);
    if (block.kind === 'heading' && block.level <= (optionsLevel ?? 0)) optionsLevel = undefined;

    const isNumberedItem = block.kind === 'item' && block.isOrdered;
    // Markdown numbers a list itself, so every item may be written as `1.`.
    itemCount = isNumberedItem ? itemCount + 1 : 0;
    const [, word, key, name = ''] =
      DEFINITION.exec(text) ?? (isNumberedItem ? [text, undefined, String(itemCount), text] : []);

    const options = word === undefined ? withBareKey : withWord;
    // A sentence such as "Option 2 costs less" is no name.
    const isName = block.kind !== 'paragraph' || /^\S+ \S+ ?[-–—:.)]/.test(text);
    const isOption = word !== undefined || optionsLevel !== undefined;
    if (key !== undefined && isName && isOption && !options.has(key))
      options.set(key, splitSentences(name)[0]?.replace(/[.:]$/, '') ?? '');
    if (block.kind === 'heading' && key === undefined && OPTIONS_HEADING.test(text)) optionsLevel ??= block.level;
  }
  return new Map([...withBareKey, ...withWord]);
}

/** Turns "Chosen option: B, because…" into "Chosen option: B (Cold storage), because…". */
export function nameOptions(sentence: string, getDocument: () => string): string {
  if (sentence.search(MENTION) === -1) return sentence;
  const options = listOptions(getDocument().slice(0, MAX_SCANNED_LENGTH));
  const mentioned = new Set<string>();
  return sentence.replaceAll(MENTION, (mention, key: string) => {
    const name = options.get(key) ?? '';
    // Add a name once, and only if the sentence lacks it. An unknown option has the name '', so it adds nothing.
    const isNew = !mentioned.has(key) && !sentence.toLowerCase().includes(name.toLowerCase());
    mentioned.add(key);
    return isNew ? `${mention} (${toSingleLine(name, MAX_NAME_LENGTH)})` : mention;
  });
}
