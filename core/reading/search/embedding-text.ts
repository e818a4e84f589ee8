/** Chooses the text that the hub's model reads, and leaves out what an English model would misjudge. */

import { blankFencedCode } from '../../base/code-fence';
import { looksEnglish } from '../../base/looks-english';
import { getTitle } from '../../model/entry/entry';
import { getEntryKind, getPreviewText } from '../../model/entry/entry-kind';
import { renderLabel } from '../../model/fields/labels';
import {
  EMBEDDED_FIELD_LABEL,
  EMBEDDED_METADATA_LABEL,
  EMBEDDED_SECTION_START,
  EMBEDDED_SOURCE_LABEL,
} from '../../model/fields/markers';
import { parseRecordContent, splitDocument } from '../../model/fields/record-content';
import type { SearchableEntry } from './rank';

/** Texts are cut to this length, which is more than the model reads. */
const MAX_TEXT_LENGTH = 800;
const MAX_SCANNED_LENGTH = 8 * 1024;

type Embeddable = Pick<SearchableEntry, 'id' | 'type' | 'content' | 'supersedes'>;

function toModelText(text: string): string {
  const lines = text
    .slice(0, MAX_SCANNED_LENGTH)
    .split('\n')
    .filter((line) => !EMBEDDED_METADATA_LABEL.test(line))
    .map((line) => line.replace(EMBEDDED_FIELD_LABEL, '').trim());
  // A decision repeats its title.
  return [...new Set(lines)].filter(Boolean).join('\n').slice(0, MAX_TEXT_LENGTH);
}

/** Returns an entry's text. A record's starts at its first section with prose, after its status and authors. */
function selectText(entry: Embeddable): string {
  const record = parseRecordContent(entry.content);
  if (record === undefined) return getPreviewText(getEntryKind(entry), entry.content);
  const { body } = splitDocument(record.document);
  const start = Math.max(
    0,
    body.search(/^#{1,6} (?!\W{0,9}(?:status|date|authors?|deciders|(?:table of )?contents)\b)/im),
  );
  return `${record.title}\n${body.slice(start).replaceAll(/^#{1,2} (.{1,60})$/gm, renderLabel('$1'))}`;
}

/** Returns an entry's title and opening text without labels, or undefined if the entry gets no vector. */
export function toEmbeddingText(entry: Embeddable): string | undefined {
  const text = toModelText(selectText(entry));
  // The model rates any two texts in another language as similar, whatever they say.
  return looksEnglish(text) ? text : undefined;
}

/** About as much as the model reads of ordinary prose. */
const READ_LENGTH = 500;
/** The sections that say what was concluded, most telling first. */
const CONCLUSION_LABELS = [
  /^[*#\d. ]+(?:(?:the|our|final|proposed) )?(?:decisions?(?: outcome)?|lesson|solution|resolution|proposal|outcome|conclusion)[*: ]*(?:[*:] |$)/im,
  /^[*#\d. ]+(?:rationale|application|specification|detailed design)[*: ]*(?:[*:] |$)/im,
];

/** Returns the sections that state the decision or, if no section is labeled as such, the end of the text. */
function findConclusion(body: string): string {
  const sections = body.split(EMBEDDED_SECTION_START);
  const conclusions = CONCLUSION_LABELS.flatMap((label) => {
    const start = sections.findIndex((section) => label.test(section.split('\n', 1)[0] ?? ''));
    if (start === -1) return [];
    // A field's text may be in its subsections.
    const end = sections.findIndex((section, index) => index > start && !section.startsWith('#'));
    return sections
      .slice(start, end === -1 ? undefined : end)
      .join('')
      .replace(/^#.*/, '');
  });
  if (conclusions.length > 0) return conclusions.join('\n');
  const text = sections
    .filter((section) => !EMBEDDED_METADATA_LABEL.test(section) && !EMBEDDED_SOURCE_LABEL.test(section))
    .join('')
    .trimEnd();
  return text.length <= READ_LENGTH ? text : text.slice(-READ_LENGTH).replace(/^[^]*?(?:[.!?]\s|\n\n)(?=\S)/, '');
}

/**
 * Returns the texts that get a vector each: the opening, and the decision if the model wouldn't reach it there. One
 * vector for both would describe neither well.
 */
export function listEmbeddingTexts(entry: Embeddable): readonly string[] {
  const opening = toEmbeddingText(entry);
  if (opening === undefined) return [];
  if (opening.length <= READ_LENGTH) return [opening];

  const content = selectText(entry);
  const title = getTitle(content);
  const conclusion = toModelText(`${title}\n${blankFencedCode(findConclusion(content.slice(title.length)))}`);
  const isRead = opening.slice(0, READ_LENGTH).includes(conclusion.slice(title.length + 1, READ_LENGTH));
  return isRead || !looksEnglish(conclusion) ? [opening] : [opening, conclusion];
}
