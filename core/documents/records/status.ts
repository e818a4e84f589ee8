/**
 * Reads a record's status from the statement itself, and not from the remarks around it.
 *
 * `findStatusText` finds the text that states the status. `readStatus` reduces it to a stage (current, proposed or
 * obsolete) and a short wording, and also looks at notices in the record and at the name of its folder.
 */

import { isPlaceholder } from '../../model/context-files/fields';
import { getDeclaredStage } from '../../model/entry/status';
import { capitalize, renderField } from '../../model/fields/labels';
import { splitSentences } from '../../model/fields/plain';
import { classifyStatusText, type DeclaredStage, unwrapLines } from '../../model/fields/status';
import { findMissingStatus, type RecordParts } from './formats/decision-record';
import { classifyFieldName } from './formats/field-names';
import { findEmbeddedStatus } from './formats/labels';
import { findHome, getFolderStatus, getParent } from './paths';
import { toPlainText } from './plain-text';

interface RecordStatus {
  /** One short line that `classifyStatusText` reads as the stage. */
  readonly status: string | undefined;
  readonly stage: DeclaredStage;
}

const MAX_SCANNED_LENGTH = 2_000;
const MAX_LINE_LENGTH = 80;
const STAGE_WORDS = { current: 'Accepted', proposed: 'Proposed', obsolete: 'Obsolete' } as const;

/** Matches the rest of a sentence from where it turns to another record, up to where it returns to this one. */
const ABOUT_OTHERS =
  /\b(?:super[sc]ed(?:es|ing)|replac(?:es|ing)|amends|extends|obsoletes|deprecates|revises|refines|updates|reverses|builds on|depends on|relate[sd] to|follows|unlike|(?<=[,;(] ?)see(?! .{1,30} instead)|instead of)\b(?! (?:this|it)\b)(?:(?![,;.] (?:and |but )?(?:now |later |itself )?(?:super[sc]eded|replaced) by |[;|→]|\p{L}\. ).)*/giu;
/** Matches a heading that is a notice. "Rejected" alone usually lists options. */
const NOTICE_HEADING =
  /^\P{L}*(?:(?:note|update|warning)\P{L}+)?(?:this \w+ (?:is|was|has been) )?(?:super[sc]eded|replaced by|deprecated|obsolete|withdrawn)(?:\P{L}*$|\W+(?:by|in favou?r|on|see|as of)\b)/iu;

export const isNoticeHeading = (heading: string): boolean => NOTICE_HEADING.test(heading.slice(0, 300));

/** Cuts off the subsections, unless the status is in the first of them. */
function removeSubsections(text: string): string {
  const [own = '', ...subsections] = text.slice(0, MAX_SCANNED_LENGTH).split(/^#{1,6} /m);
  const notices = subsections
    .map((section) => section.split('\n', 1)[0] ?? '')
    .filter((heading) => isNoticeHeading(heading) && / by /i.test(heading));
  return [own.trim() === '' ? (subsections[0] ?? '') : own, ...notices].join('\n').trim();
}

/** Whether a later line is another step, such as "2024-03-04: Deprecated" or "This was superseded by ADR 97". */
const isStep = (line: string): boolean =>
  splitSentences(toPlainText(line)).some((sentence) => {
    const start = sentence
      .replace(/^\P{L}*(?:(?:update|note|edit|warning|status)\P{L}+)?/iu, '')
      .split(/[,:;(]| [–—-] /, 1)[0];
    return (
      classifyStatusText(start ?? '') !== undefined ||
      /^\W*(?:\d{1,4}[-./]\d|\w+ (?:\d\d?, )?\d{4}\b|\[[x ]\])|^\|/i.test(sentence)
    );
  });

/** Matches a label that was left empty, such as `Superseded by: n/a`. */
const UNUSED_LABEL =
  /^[-*+> _]{0,9}(?:\w+ed[-_ ](?:by|on)[*_ ]{0,3}:(?![*_ ]{0,3}\n+ *(?:[-*+] )?(?:\[|ADR))|\w+ed[*_]{0,2}:(?=[*_ ]{0,3}[^\s*_]))[^\p{L}\p{N}\n]{0,9}(?:(?:n\/a|none|nothing|not yet|tbd|(?:adr-)?(?:xxx|nnn)\w?)\b.*|no|null)?$/gimu;

/** In "Accepted, not implemented", the decision stands. */
const PROGRESS =
  /(?<=\b(?:accepted|approved|proposed|draft)\b[^]{1,80})\bnot (?:yet )?(?:implemented|deployed|enforced|shipped|released)\b/gi;

/** Matches a label that only looks like a status, because it introduces consequences or options. */
const STARTS_REMARKS = /^\W{0,4}(?:(?:positive|negative|neutral)\b|(?:rejected|dropped|removed|discarded)\**:\D*$)/i;

/** Returns the lines up to the first that states a status, and any later steps. Remarks and options are dropped. */
function listStatementLines(text: string): readonly string[] {
  const lines = unwrapLines(text.replaceAll(UNUSED_LABEL, ''))
    .replaceAll(ABOUT_OTHERS, '')
    .replaceAll(PROGRESS, '')
    .split('\n');

  const first = lines.findIndex((line) => classifyStatusText(line) !== undefined);
  const end = lines.findIndex(
    (line, index) =>
      index > first && (STARTS_REMARKS.test(line) || /\b(?:options?|alternatives?|related)\b.{0,40}:\W*$/i.test(line)),
  );
  return lines
    .slice(0, end === -1 ? undefined : end)
    .filter((line, index) => first === -1 || index <= first || isStep(line));
}

/** Finds the first short phrase in the lines that states the stage. Without one, it uses a standard word. */
function describe(stage: DeclaredStage, lines: readonly string[]): RecordStatus {
  const wordings = lines.flatMap((line) =>
    splitSentences(toPlainText(line.slice(0, MAX_SCANNED_LENGTH)).replaceAll('`', '')).flatMap((sentence) => [
      ...sentence.split(/[,;()|[\]→]| [–—-] |: /),
      sentence,
    ]),
  );
  const status = wordings
    .filter((text) => text.length <= MAX_LINE_LENGTH)
    .map((text) => text.replaceAll(/^[^\p{L}\p{N}]+|(?: (?:by|and))?[^\p{L}\p{N})]{0,20}$/gu, ''))
    .find((text) => classifyStatusText(text) === stage);

  const isSuperseded = stage === 'obsolete' && lines.some((line) => /super[sc]eded/i.test(line));
  const standardWord = isSuperseded ? 'Superseded' : STAGE_WORDS[stage];
  const withoutCapitals = status?.replace(/^[A-Z]{4,}\b/, (word) => word.toLowerCase());
  return { stage, status: capitalize(withoutCapitals ?? standardWord) };
}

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
      const [, label = '', inHeading = ''] = /^([^:：]{1,30})[:：](.+)/.exec(name) ?? [];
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
  return endsWithBy || /^by /i.test(line) ? `${name} ${line}` : `${name}\n\n${line}`;
}

/** Lists the headings that say that the record is obsolete. Below the decision, "Deprecated" is about something else. */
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

/** Reads a marker in the title, a notice below it, or a field such as `superseded-by`. */
function readMarkers({ title = '', parts, body }: RecordParts, hasStatus: boolean): RecordStatus | undefined {
  const fields = parts
    // Beside a status, a key in front matter counts only once its successor is found.
    .filter(({ name }) => classifyFieldName(name) === undefined && !(hasStatus && /^\w+-by$/i.test(name)))
    .filter(({ name, text }) => !text.startsWith('\n') || / by$/i.test(name))
    .map(({ name, text }) =>
      renderField(name.replaceAll(/[-_]|(?<=ed)(?=By)/g, ' '), text.trim().split('\n', 1)[0] ?? ''),
    );
  const notes = parts
    .filter(({ name, text }) => /^(?:note|warning|update|important)$/i.test(name) && !text.startsWith('\n'))
    .map(({ text }) => text);

  const [firstLine = '', ...otherLines] = body
    .slice(0, MAX_SCANNED_LENGTH)
    .split('\n')
    .filter((line) => line.trim() !== '');
  const notices = [...otherLines.slice(0, 4), ...notes].filter((line) => NOTICE_START.test(line));

  const topLines = [firstLine, ...otherLines.slice(0, 4), ...notes];
  const isOverruled = topLines.some((line) => SUPERSEDES_THIS.test(line.slice(0, MAX_SCANNED_LENGTH)));
  if (isOverruled) return { stage: 'obsolete', status: 'Superseded' };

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
  const status = capitalize(word?.replace(/^archive$/, 'archived').replace(/s$/, '') ?? '');
  return word === undefined ? undefined : { status, stage: classifyStatusText(status) ?? 'current' };
}

/**
 * Combines the stated status, the markers and the folder's name. If any of them says that the record is obsolete, it
 * is. Otherwise, the first that says anything wins. A status that none of them knows counts as current.
 * @param statusText see {@link findStatusText}
 */
export function readStatus(file: string, record: RecordParts, statusText: string): RecordStatus {
  const lines = listStatementLines(statusText.slice(0, MAX_SCANNED_LENGTH));
  const stage = classifyStatusText(lines.join('\n'));
  const stated = stage && describe(stage, lines);
  const folder = readFolderStatus(file);
  // Teams also archive the records that they have carried out, so an archive folder doesn't override a stated status.
  const found = [
    stated,
    readMarkers(record, stated !== undefined),
    stated !== undefined && folder?.status === 'Archived' ? undefined : folder,
  ];
  const known = found.find((status) => status?.stage === 'obsolete') ?? found.find((status) => status !== undefined);
  const unknown = toPlainText(lines[0] ?? '');
  const isWord =
    /^\p{L}[\p{L} -]{1,40}$/u.test(unknown) && !isPlaceholder(unknown) && classifyStatusText(unknown) === undefined;
  return known ?? { stage: 'current', status: isWord ? capitalize(unknown) : undefined };
}
