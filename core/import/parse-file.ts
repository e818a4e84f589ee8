/** Detects an imported file's format from its name and content, and parses its entries. No I/O. */
import { normalizeMarkerSpaces } from '../base/blocks';
import { removeHtmlComments } from '../markdown/comments';
import { splitContent } from '../markdown/draft';
import { capitalize, toLf } from '../markdown/fields';
import { getEntryHeading, parseContext } from '../markdown/parse';
import { groupBy } from '../base/group-by';
import type { EntryType } from '../entry/entry';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END } from '../rules/base/agent-block';
import { readDecisionChapter, readDecisionLog } from '../records/formats/decision-log';
import { isStandardFieldName } from '../records/formats/field-names';
import type { ParsedEntries, ParsedEntry, SkippedText } from '../records/formats/parsed-entries';
import { isScopeField, readFrontMatter } from '../records/formats/front-matter-fields';
import { readGuidelines } from './guidelines';
import type { LabeledPart } from '../records/formats/labels';
import { toSkippedText } from '../records/formats/markdown-writer';
import { convertToMarkdown } from '../records/formats/markup-to-markdown';
import { addFieldHeadings } from '../records/formats/inferred-headings';
import {
  isGuidelineFile,
  isInThemeFolder,
  isIndexFile,
  isNumberedName,
  isDecisionsName,
} from '../records/source-locations';
import {
  convertRecordToDecision,
  isNavigationField,
  isTemplate,
  isTemplateName,
  countStandardFields,
  splitRecord,
} from '../records/formats/decision-record';

const NO_ENTRIES: ParsedEntries = { entries: [], skippedTexts: [] };

/** Reads entries in the `## [date] Title` format that `ctx` writes. */
function readContextEntries(type: EntryType, text: string, isThemeFile: boolean): ParsedEntries {
  const contextEntries = parseContext(type, text).entries;
  // Files with unbracketed or missing dates are decision logs, not ctx files.
  const isContextFormat =
    type === 'learning' || contextEntries.some(({ span }) => /^#+[ \t]+\[\d/.test(text.slice(span.start)));
  if (!isContextFormat) return NO_ENTRIES;
  const entries = contextEntries.map(({ id, title, date, content }): ParsedEntry => {
    const { body } = splitContent(content);
    const entry = { type, key: `[${date ?? ''}] ${title}`, id, title, fields: {}, body, isContextFormat: true };
    const former = isThemeFile && { former: { id, heading: getEntryHeading({ title, date }) } };
    return { ...entry, ...former, date: date === undefined ? undefined : { day: date, text: date } };
  });
  const textsBetween = contextEntries.map(({ span }, index) =>
    text.slice(contextEntries[index - 1]?.span.end ?? 0, span.start),
  );
  const textOutsideEntries = [...textsBetween, text.slice(contextEntries.at(-1)?.span.end ?? 0)].join('\n');
  const { text: visibleText, comments } = removeHtmlComments(textOutsideEntries, true);
  const leftoverText = visibleText.replaceAll(/^# .*$|^[-* \t]+$|^\[[^[\]]+\]: .*$/gm, '').trim();
  const skippedTexts = leftoverText === '' ? [] : [{ description: 'the text between entries', text: leftoverText }];
  return { entries, skippedTexts: [...skippedTexts, ...toSkippedText('comments', comments)] };
}

/** Gives the list items of a theme file their ID and text as ctx reads them, including comments and link definitions. */
function restoreConventions(entries: readonly ParsedEntry[], text: string): readonly ParsedEntry[] {
  const itemsByTitle = groupBy(parseContext('convention', text).entries, ({ title }) => title);
  return entries.map((entry) => {
    const [item, otherItem] = itemsByTitle.get(entry.title) ?? [];
    if (entry.type !== 'convention' || item === undefined || otherItem !== undefined) return entry;
    return { ...entry, body: splitContent(item.content).body, former: { id: item.id, heading: item.title } };
  });
}

/** Reports front matter fields as skipped if they describe the file rather than a decision. */
function toSkippedSettings(settings: readonly LabeledPart[]): readonly SkippedText[] {
  const text = settings.map((setting) => `${setting.name}: ${setting.text}`).join('\n');
  return text === '' ? [] : [{ description: 'settings for other tools', text, isForTools: true }];
}

/** Some teams record a decision's status only by moving its file to a folder such as `deprecated/`. */
function addFolderStatus(entry: ParsedEntry, folder: string): ParsedEntry {
  const isStatusFolder = /^(?:deprecated|superseded|rejected|obsolete|withdrawn|proposed)$/i.test(folder);
  if (!isStatusFolder || entry.fields['status'] !== undefined) return entry;
  return { ...entry, fields: { status: capitalize(folder.toLowerCase()), ...entry.fields } };
}

function readDecisions(
  rawText: string,
  settings: readonly LabeledPart[],
  fileName: string,
  folder: string,
): ParsedEntries {
  // Remove the section anchors used in Rust RFCs: `[summary]: #summary`.
  const text = addFieldHeadings(rawText.replaceAll(/^\[[\w -]+\]: #\S*$/gm, ''));
  const record = splitRecord(text, settings);
  if (record.title === undefined && record.parts.length === 0 && record.body === '') return NO_ENTRIES;
  const isIndex = isIndexFile(fileName);
  const isFolderRecord = isIndex && isNumberedName(`${folder}-`);
  const isNamedAsLog = !isIndex && isDecisionsName(fileName);
  const isSingleDecision = isFolderRecord || (isNumberedName(fileName) && !isNamedAsLog) || isTemplateName(fileName);
  const decisionLog = isSingleDecision ? undefined : readDecisionLog(text, isNamedAsLog, isNumberedName(fileName));
  if (decisionLog === undefined && isTemplate(isFolderRecord ? folder : fileName, record))
    return { entries: [], skippedTexts: [{ description: 'a template', text }] };
  const isDecisionRecord = isIndex
    ? isFolderRecord || countStandardFields(record) > 2
    : isNumberedName(fileName) || record.parts.some((part) => isStandardFieldName(part.name));
  if (decisionLog === undefined && isDecisionRecord) {
    const entry = convertRecordToDecision(record, isFolderRecord ? [folder] : [fileName, folder]);
    return {
      entries: [addFolderStatus(entry, folder)],
      skippedTexts: toSkippedSettings(settings.filter(isNavigationField)),
    };
  }
  const parsedLog = decisionLog ?? (isIndex ? undefined : readDecisionChapter(text));
  return parsedLog === undefined
    ? NO_ENTRIES
    : { ...parsedLog, skippedTexts: [...parsedLog.skippedTexts, ...toSkippedSettings(settings)] };
}

/** Normalizes insignificant differences in how editors save text. */
const normalizeText = (text: string): string =>
  normalizeMarkerSpaces(toLf(text.replace(/^\uFEFF/, '')).replaceAll(/[\u2028\u2029]/g, '\n'));

/** Removes the instructions and the rule index that ctx wrote, which aren't the project's guidelines. */
function stripAgentBlock(text: string): string {
  const end = text.indexOf(AGENT_BLOCK_END);
  const start = end === -1 ? -1 : text.lastIndexOf(AGENT_BLOCK_BEGIN, end);
  return start === -1 ? text : text.slice(0, start) + text.slice(end + AGENT_BLOCK_END.length);
}

/** Makes keys unique, since a file may contain identical entries. */
function makeKeysUnique(entries: readonly ParsedEntry[]): readonly ParsedEntry[] {
  const countsByKey = new Map<string, number>();
  return entries.map((entry) => {
    const count = (countsByKey.get(entry.key) ?? 0) + 1;
    countsByKey.set(entry.key, count);
    return count === 1 ? entry : { ...entry, key: `${entry.key}\n${count}` };
  });
}

/**
 * Parses a file for import.
 * @param file the `/`-separated path, used to detect the format
 * @throws HubError `bad_data` if parsing fails
 */
export function parseImportFile(file: string, text: string): ParsedEntries {
  // Notion appends an ID to each file name.
  const [fileName = '', folder = ''] = file
    .split('/')
    .map((part) => part.replace(/ [0-9a-f]{32}(?=\.\w+$|$)/, ''))
    .reverse();
  const { markdown, skippedTexts: hiddenTexts } = convertToMarkdown(
    fileName,
    normalizeText(isGuidelineFile(file) ? stripAgentBlock(text) : text),
  );
  const isThemeFile = isInThemeFolder(file);
  // A theme's name says nothing about the type, as in `decisions/machine-learning.md`.
  const type = /learning/i.test(isThemeFile ? folder : `${folder}/${fileName}`) ? 'learning' : 'decision';
  const contextFile = readContextEntries(type, markdown, isThemeFile);
  if (contextFile.entries.length > 0)
    return { ...contextFile, skippedTexts: [...contextFile.skippedTexts, ...hiddenTexts] };
  const { settings, text: body } = readFrontMatter(markdown);
  const { text: visibleText, comments } = removeHtmlComments(body, true);
  const { entries, skippedTexts } = isGuidelineFile(file)
    ? readGuidelines(visibleText, settings, file, fileName)
    : readDecisions(visibleText, settings, fileName, folder);
  const skippedSettings = isGuidelineFile(file)
    ? toSkippedSettings(settings.filter((setting) => !isScopeField(setting)))
    : [];
  return {
    entries: makeKeysUnique(isThemeFile ? restoreConventions(entries, markdown) : entries),
    skippedTexts: [...skippedTexts, ...skippedSettings, ...toSkippedText('comments', comments), ...hiddenTexts],
  };
}
