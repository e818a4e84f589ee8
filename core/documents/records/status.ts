/**
 * Reads the status of a decision record. Authors often add remarks to it, which must not be taken for the status: a
 * record that says "Accepted. Replaces the deprecated ADR 3" is accepted, and not deprecated.
 *
 * `findStatusText` finds the text that states the status. `readStatus` reduces it to a stage (current, proposed or
 * obsolete) and a short wording, and also looks at notices in the record and at the name of its folder.
 */

import { getParent } from '../../base/parent-folder';
import { isPlaceholder } from '../../model/context-files/fields';
import { getDeclaredStage } from '../../model/entry/status';
import { capitalize, renderField } from '../../model/fields/labels';
import { splitSentences } from '../../model/fields/plain';
import { classifyStatusText, type DeclaredStage, unwrapLines } from '../../model/fields/status';
import { findMissingStatus, type RecordParts } from './formats/decision-record';
import { classifyFieldName } from './formats/field-names';
import { findEmbeddedStatus } from './formats/labels';
import { findHome, getFolderStatus } from './paths';
import { toPlainText } from './plain-text';

interface RecordStatus {
  /** One short line that `classifyStatusText` reads as the stage. */
  readonly status: string | undefined;
  readonly stage: DeclaredStage;
}

const MAX_SCANNED_LENGTH = 2_000;
const MAX_LINE_LENGTH = 80;
const STAGE_WORDS = { current: 'Accepted', proposed: 'Proposed', obsolete: 'Obsolete' } as const;

/**
 * Matches the part of a sentence that is about another record, such as "replaces the deprecated ADR 3". The match ends
 * with the sentence, or where it returns to this record, as in ", now superseded by ADR 9".
 */
const ABOUT_OTHERS =
  /\b(?:super[sc]ed(?:es|ing)|replac(?:es|ing)|amends|extends|obsoletes|deprecates|revises|refines|updates|reverses|builds on|depends on|relate[sd] to|follows|unlike|(?<=[,;(] ?)see(?! .{1,30} instead)|instead of)\b(?! (?:this|it)\b)(?:(?![,;.] (?:and |but )?(?:now |later |itself )?(?:super[sc]eded|replaced) by |[;|→]|\p{L}\. ).)*/giu;
/**
 * Matches a heading that declares the record obsolete, such as "Deprecated" or "Note: Superseded by ADR 12".
 * "Rejected" isn't included, because such a heading usually lists options.
 */
const NOTICE_HEADING =
  /^\P{L}*(?:(?:note|update|warning)\P{L}+)?(?:this \w+ (?:is|was|has been) )?(?:super[sc]eded|replaced by|deprecated|obsolete|withdrawn)(?:\P{L}*$|\W+(?:by|in favou?r|on|see|as of)\b)/iu;

export const isNoticeHeading = (heading: string): boolean => NOTICE_HEADING.test(heading.slice(0, 300));

/**
 * Cuts the subsections off a status section, except for headings such as "Superseded by ADR 12". If there is no text
 * above the first subsection, that subsection is taken for the status.
 */
function removeSubsections(text: string): string {
  const [opening = '', ...subsections] = text.slice(0, MAX_SCANNED_LENGTH).split(/^#{1,6} /m);
  const statement = opening.trim() === '' ? (subsections[0] ?? '') : opening;
  const notices = subsections
    .map((section) => section.split('\n', 1)[0] ?? '')
    .filter((heading) => isNoticeHeading(heading) && / by /i.test(heading));
  return [statement, ...notices].join('\n').trim();
}

/** Matches what may precede a status in a sentence, such as a date or "Update: ". */
const STEP_PREFIX = /^\P{L}*(?:(?:update|note|edit|warning|status)\P{L}+)?/iu;
const CLAUSE_END = /[,:;(]| [–—-] /;
/** Matches a sentence that starts with a date or a checkbox, or is a table row. */
const HISTORY_ITEM = /^\W*(?:\d{1,4}[-./]\d|\w+ (?:\d\d?, )?\d{4}\b|\[[x ]\])|^\|/i;

/** Whether a line is a step in the status's history, such as "2024-03-04: Deprecated" or "Superseded by ADR 97". */
const isStep = (line: string): boolean =>
  splitSentences(toPlainText(line)).some((sentence) => {
    const [firstClause = ''] = sentence.replace(STEP_PREFIX, '').split(CLAUSE_END, 1);
    return classifyStatusText(firstClause) !== undefined || HISTORY_ITEM.test(sentence);
  });

/** Matches a label that was left empty, such as `Superseded by: n/a`. */
const UNUSED_LABEL =
  /^[-*+> _]{0,9}(?:\w+ed[-_ ](?:by|on)[*_ ]{0,3}:(?![*_ ]{0,3}\n+ *(?:[-*+] )?(?:\[|ADR))|\w+ed[*_]{0,2}:(?=[*_ ]{0,3}[^\s*_]))[^\p{L}\p{N}\n]{0,9}(?:(?:n\/a|none|nothing|not yet|tbd|(?:adr-)?(?:xxx|nnn)\w?)\b.*|no|null)?$/gimu;

/** Matches the "not implemented" in "Accepted, not implemented". It reports progress, and the decision still stands. */
const PROGRESS =
  /(?<=\b(?:accepted|approved|proposed|draft)\b[^]{1,80})\bnot (?:yet )?(?:implemented|deployed|enforced|shipped|released)\b/gi;

/** Matches a label that only looks like a status, because it introduces consequences or options. */
const STARTS_REMARKS = /^\W{0,4}(?:(?:positive|negative|neutral)\b|(?:rejected|dropped|removed|discarded)\**:\D*$)/i;
/** Matches a line that introduces a list of other things, such as "Options considered:" or "Related records:". */
const STARTS_OTHER_LIST = /\b(?:options?|alternatives?|related)\b.{0,40}:\W*$/i;

/** Returns the lines up to the first that states a status, and any later steps. Remarks and options are dropped. */
export function listStatementLines(text: string): readonly string[] {
  const lines = unwrapLines(text.replaceAll(UNUSED_LABEL, ''))
    .replaceAll(ABOUT_OTHERS, '')
    .replaceAll(PROGRESS, '')
    .split('\n');

  const statusIndex = lines.findIndex((line) => classifyStatusText(line) !== undefined);
  const kept: string[] = [];
  for (const [index, line] of lines.entries()) {
    const isBelowStatus = index > statusIndex;
    if (isBelowStatus && (STARTS_REMARKS.test(line) || STARTS_OTHER_LIST.test(line))) break;
    if (statusIndex === -1 || !isBelowStatus || isStep(line)) kept.push(line);
  }
  return kept;
}

const PHRASE_SEPARATOR = /[,;()|[\]→]| [–—-] |: /;
/** Matches the punctuation around a phrase, and a "by" or "and" that dangles at its end. */
const PHRASE_EDGES = /^[^\p{L}\p{N}]+|(?: (?:by|and))?[^\p{L}\p{N})]{0,20}$/gu;

/** Lists the phrases of each sentence in a line, followed by the whole sentence. */
function listPhrases(line: string): string[] {
  const plainText = toPlainText(line.slice(0, MAX_SCANNED_LENGTH)).replaceAll('`', '');
  return splitSentences(plainText).flatMap((sentence) => [...sentence.split(PHRASE_SEPARATOR), sentence]);
}

/** Finds the first short phrase in the lines that states the stage. Without one, it uses a standard word. */
function describe(stage: DeclaredStage, lines: readonly string[]): RecordStatus {
  const status = lines
    .flatMap(listPhrases)
    .filter((text) => text.length <= MAX_LINE_LENGTH)
    .map((text) => text.replaceAll(PHRASE_EDGES, ''))
    .find((text) => classifyStatusText(text) === stage);

  const isSuperseded = stage === 'obsolete' && lines.some((line) => /super[sc]eded/i.test(line));
  const standardWord = isSuperseded ? 'Superseded' : STAGE_WORDS[stage];
  const withoutCapitals = status?.replace(/^[A-Z]{4,}\b/, (word) => word.toLowerCase());
  return { stage, status: capitalize(withoutCapitals ?? standardWord) };
}

/** Matches a heading such as `Status: Accepted`, and captures the label and the value. */
const LABELED_HEADING = /^([^:：]{1,30})[:：](.+)/;

/** Lists the values of the status fields, and of headings such as "Status: Accepted". */
function listStatedStatuses({ parts }: RecordParts): string[] {
  const statuses: string[] = [];
  for (const [index, { name, text }] of parts.entries()) {
    if (classifyFieldName(name) === 'status') {
      // The status may itself be written as the next heading.
      const nextName = parts[index + 1]?.name ?? '';
      const isInNextName =
        text.trim() === '' && classifyStatusText(nextName) !== undefined && classifyFieldName(nextName) === undefined;
      statuses.push(isInNextName ? nextName : removeSubsections(text));
    } else {
      const [, label = '', inHeading = ''] = LABELED_HEADING.exec(name) ?? [];
      if (classifyFieldName(label) === 'status') statuses.push(inHeading);
    }
  }
  return statuses;
}

/** Matches a heading about the options or the decision, unless it is the first line. */
const MAIN_HEADING = /^#+ .*(?:option|alternativ|decision\b(?! record)).*\n(?<=\n.*\n)/im;
/** Matches `## Status: Accepted` and `2024-03-04 · Status: Accepted`. */
const INLINE_STATUS = /(?:^#+|[|·•]) \**status\**:\** ?([^|·•\n]+)/im;
/** Matches `![Status](https://img.shields.io/badge/status-accepted-green)`. */
const STATUS_BADGE = /(!\[[^[\]]*\]\([^()\s]*\/badge\/status-[^()]*\))/i;
/** Matches the text after `### Status` or `**Status**`. */
const STATUS_AFTER_LABEL = /^(?:#{3,6} status\n|\*\*status\*\*)\s{1,9}(.+)/im;

/** Returns what a record's front matter, labels, tables and headings say about its status. */
export function findStatusText(record: RecordParts, text: string): string {
  const stated = listStatedStatuses(record).join('\n\n').trim();
  if (stated !== '') return stated;

  const [top = ''] = text.slice(0, MAX_SCANNED_LENGTH).split(MAIN_HEADING, 1);
  const [, inline] = INLINE_STATUS.exec(top) ?? STATUS_BADGE.exec(top) ?? STATUS_AFTER_LABEL.exec(top) ?? [];
  return removeSubsections(findMissingStatus(record) ?? inline ?? findEmbeddedStatus(top) ?? '');
}

/**
 * Returns the notice that a part gives, such as a section called "Superseded by ADR 12", in the words of a status.
 * @param isAtTop whether no section for the context or the decision comes before it
 */
function readNotice({ name, text }: RecordParts['parts'][number], isAtTop: boolean): string | undefined {
  const [line = ''] = text.trimStart().split('\n', 1);
  if (classifyFieldName(name) === 'decision' && /^\W{0,4}super[sc]eded by /i.test(line)) return line;

  const isSection = text === '' || text.startsWith('\n');
  if (!isSection || !isNoticeHeading(name)) return undefined;
  if (/ by\W+\w/i.test(name)) return name;

  // A template may have a section such as "Superseded by", which most records leave empty.
  const endsWithBy = / by\W*$/i.test(name);
  const isUnused = line === '' ? endsWithBy : isPlaceholder(line) || /^\W*(?:no|not|none|n\/a)\b/i.test(line);
  if (isUnused || !isAtTop) return undefined;

  // The heading and its first line may form one sentence: "Superseded by" and "ADR 12".
  return endsWithBy || /^by /i.test(line) ? `${name} ${line}` : `${name}\n\n${line}`;
}

/**
 * Lists the headings that say that the record is obsolete. Below the decision, "Deprecated" is about something else.
 */
export function listNoticeHeadings({ title = '', parts, body }: RecordParts): readonly string[] {
  const firstSection = parts.findIndex(({ name }) => ['context', 'decision'].includes(classifyFieldName(name) ?? ''));
  const notices = parts.map((part, index) => readNotice(part, index < Math.max(1, firstSection)));
  const headings = [title, ...(body.match(/(?<=^(?:> )?#{1,6} ).+/gm) ?? [])];
  return [...headings.filter(isNoticeHeading), ...notices.filter((notice) => notice !== undefined)];
}

/** Matches a line that starts like "This ADR is …" or "Note: superseded …". */
const NOTICE_START =
  /^[^\p{L}|-]{0,9}(?:\w+\W{2,6})?(?:this (?:adr|rfc|decision|record|document|proposal)|super[sc]eded)\b/iu;
/** Matches "ADR 12 supersedes this decision." */
const SUPERSEDES_THIS = /\d\S{0,200} (?:which )?super[sc]edes this (?:adr|decision|record|one)(?:\.|$)/i;

/** Rewrites the fields that may state a stage as labeled lines, with `superseded-by` as "superseded by". */
function listMarkerFields({ parts }: RecordParts, { hasStatus }: { hasStatus: boolean }): string[] {
  const lines: string[] = [];
  for (const { name, text } of parts) {
    if (classifyFieldName(name) !== undefined) continue;
    // If the record states a status, a key such as `superseded-by` takes effect only once the successor is found.
    if (hasStatus && /^\w+-by$/i.test(name)) continue;
    const isSection = text.startsWith('\n');
    if (isSection && !/ by$/i.test(name)) continue;

    const label = name.replaceAll(/[-_]|(?<=ed)(?=By)/g, ' ');
    const [firstLine = ''] = text.trim().split('\n', 1);
    lines.push(renderField(label, firstLine));
  }
  return lines;
}

const CALLOUT_LABEL = /^(?:note|warning|update|important)$/i;

/** Reads a marker in the title, a notice below it, or a field such as `superseded-by`. */
function readMarkers(record: RecordParts, { hasStatus }: { hasStatus: boolean }): RecordStatus | undefined {
  const { title = '', parts, body } = record;
  const fields = listMarkerFields(record, { hasStatus });
  const callouts = parts
    .filter(({ name, text }) => CALLOUT_LABEL.test(name) && !text.startsWith('\n'))
    .map(({ text }) => text);

  const [firstLine = '', ...otherLines] = body
    .slice(0, MAX_SCANNED_LENGTH)
    .split('\n')
    .filter((line) => line.trim() !== '');
  const laterLines = [...otherLines.slice(0, 4), ...callouts];
  const notices = laterLines.filter((line) => NOTICE_START.test(line));

  const topLines = [firstLine, ...laterLines];
  const isOverruled = topLines.some((line) => SUPERSEDES_THIS.test(line.slice(0, MAX_SCANNED_LENGTH)));
  if (isOverruled) return { stage: 'obsolete', status: 'Superseded' };

  // Try the title alone, and then the title with each line that may be a marker.
  for (const line of ['', firstLine, ...notices, ...fields]) {
    const stage = getDeclaredStage({ content: `${title}\n\n${line}` });
    if (stage !== 'current') return describe(stage, [line || title]);
  }
  return undefined;
}

/** Lists the names of the folders that can give a record its status. */
export function listStatusFolders(file: string): string[] {
  const folder = getParent(file);
  return folder
    .slice(getParent(findHome(folder)?.path ?? '').length)
    .split('/')
    .slice(-2);
}

function readFolderStatus(file: string): RecordStatus | undefined {
  const word = listStatusFolders(file)
    .map(getFolderStatus)
    .findLast((name) => name !== undefined);
  if (word === undefined) return undefined;

  // `archive` becomes "Archived", and `drafts` becomes "Draft".
  const status = capitalize(word.replace(/^archive$/, 'archived').replace(/s$/, ''));
  return { status, stage: classifyStatusText(status) ?? 'current' };
}

/**
 * Combines the stated status, the markers and the folder's name. If any of them says that the record is obsolete, it
 * is. Otherwise, the first that says anything wins. A record with an unknown status is current.
 * @param statusText see {@link findStatusText}
 */
export function readStatus(file: string, record: RecordParts, statusText: string): RecordStatus {
  const lines = listStatementLines(statusText.slice(0, MAX_SCANNED_LENGTH));
  const stage = classifyStatusText(lines.join('\n'));
  const stated = stage && describe(stage, lines);
  const hasStatus = stated !== undefined;
  const fromFolder = readFolderStatus(file);

  const readings = [stated, readMarkers(record, { hasStatus })];
  // Teams also archive the records that they have carried out, so an archive folder doesn't override a stated status.
  const ignoresFolder = hasStatus && fromFolder?.status === 'Archived';
  if (!ignoresFolder) readings.push(fromFolder);

  const obsolete = readings.find((reading) => reading?.stage === 'obsolete');
  const chosen = obsolete ?? readings.find((reading) => reading !== undefined);
  if (chosen !== undefined) return chosen;

  // Keep a team's own wording, if it is short and has only words.
  const wording = toPlainText(lines[0] ?? '');
  const isShortPhrase = /^\p{L}[\p{L} -]{1,40}$/u.test(wording);
  const isCustomStatus = isShortPhrase && !isPlaceholder(wording) && classifyStatusText(wording) === undefined;
  return { stage: 'current', status: isCustomStatus ? capitalize(wording) : undefined };
}
