/** Detects an imported file's format from its name and content, and parses its entries. */

import { readContextEntries } from '../../documents/records/formats/context-entries';
import { readDecisionChapter, readDecisionLog } from '../../documents/records/formats/decision-log';
import {
  convertRecordToDecision,
  isNavigationField,
  isTemplate,
  isTemplateName,
  countStandardFields,
  splitRecord,
} from '../../documents/records/formats/decision-record';
import { isStandardFieldName } from '../../documents/records/formats/field-names';
import { isScopeField, readFrontMatter } from '../../documents/records/formats/front-matter-fields';
import { addFieldHeadings } from '../../documents/records/formats/inferred-headings';
import type { LabeledPart } from '../../documents/records/formats/labels';
import { toSkippedText } from '../../documents/records/formats/markdown-writer';
import { convertToMarkdown } from '../../documents/records/formats/markup-to-markdown';
import {
  makeKeysUnique,
  NO_ENTRIES,
  type ParsedEntries,
  type ParsedEntry,
  type SkippedText,
} from '../../documents/records/formats/parsed-entries';
import {
  isGuidelineFile,
  isInThemeFolder,
  isIndexFile,
  isNumberedName,
  isDecisionsName,
} from '../../documents/records/formats/source-locations';
import { normalizeText } from '../../documents/records/formats/source-text';
import { getName } from '../../documents/records/paths';
import { removeHtmlComments } from '../../model/context-files/comments';
import { splitContent } from '../../model/context-files/entry-input';
import { parseContext } from '../../model/context-files/parse';
import { capitalize } from '../../model/fields/labels';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END } from '../../rules/base/agent-block';
import { readGuidelines } from './guidelines';

/**
 * Gives the list items of a theme file their ID and text as ctx reads them, including comments and link definitions.
 */
function restoreConventions(entries: readonly ParsedEntry[], text: string): readonly ParsedEntry[] {
  const itemsByTitle = Map.groupBy(parseContext('convention', text).entries, ({ title }) => title);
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

/**
 * Reads a file as one of these, in order: a template (skipped), a single decision record, a log of several decisions,
 * or a chapter of decisions in another document.
 */
function readDecisions(
  rawText: string,
  settings: readonly LabeledPart[],
  fileName: string,
  folder: string,
  isOneRecord: boolean,
): ParsedEntries {
  // Remove the section anchors used in Rust RFCs: `[summary]: #summary`.
  const text = addFieldHeadings(rawText.replaceAll(/^\[[\w -]+\]: #\S*$/gm, ''));
  const record = splitRecord(text, settings);
  if (record.title === undefined && record.parts.length === 0 && record.body === '') return NO_ENTRIES;

  // Try to read it as a log, unless it is known or named as a single decision. An index file in a numbered folder,
  // such as `0007-caching/README.md`, is that folder's record.
  const isIndex = isIndexFile(fileName);
  const isFolderRecord = isIndex && isNumberedName(`${folder}-`);
  const isNamedAsLog = !isIndex && isDecisionsName(fileName);
  const isSingleDecision =
    isOneRecord || isFolderRecord || (isNumberedName(fileName) && !isNamedAsLog) || isTemplateName(fileName);
  const decisionLog = isSingleDecision ? undefined : readDecisionLog(text, isNamedAsLog, isNumberedName(fileName));
  if (!isOneRecord && decisionLog === undefined && isTemplate(isFolderRecord ? folder : fileName, record))
    return { entries: [], skippedTexts: [{ description: 'a template', text }] };

  // If it isn't a log, it is a single record if it has a numbered name or a record's fields. Most index files only list
  // other records, so one without a numbered folder needs at least three of those fields.
  const isDecisionRecord = isIndex
    ? isFolderRecord || countStandardFields(record) > 2
    : isNumberedName(fileName) || record.parts.some((part) => isStandardFieldName(part.name));
  if (decisionLog === undefined && (isOneRecord || isDecisionRecord)) {
    const entry = convertRecordToDecision(record, isFolderRecord ? [folder] : [fileName, folder]);
    return {
      entries: [addFolderStatus(entry, folder)],
      skippedTexts: toSkippedSettings(settings.filter(isNavigationField)),
    };
  }

  const parsedLog = decisionLog ?? (isIndex ? undefined : readDecisionChapter(text));
  if (parsedLog === undefined) return NO_ENTRIES;
  return { ...parsedLog, skippedTexts: [...parsedLog.skippedTexts, ...toSkippedSettings(settings)] };
}

/** Removes the instructions and the rule index that ctx wrote, which aren't the project's guidelines. */
function stripAgentBlock(text: string): string {
  const end = text.indexOf(AGENT_BLOCK_END);
  if (end === -1) return text;
  const start = text.lastIndexOf(AGENT_BLOCK_BEGIN, end);
  return start === -1 ? text : text.slice(0, start) + text.slice(end + AGENT_BLOCK_END.length);
}

/**
 * Parses a file for import.
 * @param file the `/`-separated path, used to detect the format
 * @param isOneRecord whether the file is known to be a single decision record
 * @throws HubError `bad_data` if parsing fails
 */
export function parseImportFile(file: string, text: string, isOneRecord = false): ParsedEntries {
  const [fileName = '', folder = ''] = file.split('/').map(getName).reverse();
  const { markdown, skippedTexts: hiddenTexts } = convertToMarkdown(
    fileName,
    normalizeText(isGuidelineFile(file) ? stripAgentBlock(text) : text),
  );

  // First try the format of ctx's own files.
  const isThemeFile = isInThemeFolder(file);
  // A theme's name says nothing about the type, as in `decisions/machine-learning.md`.
  const type = /learning/i.test(isThemeFile ? folder : `${folder}/${fileName}`) ? 'learning' : 'decision';
  const contextFile = readContextEntries(type, markdown, isThemeFile);
  if (contextFile.entries.length > 0)
    return { ...contextFile, skippedTexts: [...contextFile.skippedTexts, ...hiddenTexts] };

  // Otherwise, the file's path decides whether it is read as guidelines or as decisions.
  const { settings, text: body } = readFrontMatter(markdown);
  const { text: visibleText, comments } = removeHtmlComments(body, true);
  const { entries, skippedTexts } = isGuidelineFile(file)
    ? readGuidelines(visibleText, settings, file, fileName)
    : readDecisions(visibleText, settings, fileName, folder, isOneRecord);
  const skippedSettings = isGuidelineFile(file)
    ? toSkippedSettings(settings.filter((setting) => !isScopeField(setting)))
    : [];
  return {
    entries: makeKeysUnique(isThemeFile ? restoreConventions(entries, markdown) : entries),
    skippedTexts: [...skippedTexts, ...skippedSettings, ...toSkippedText('comments', comments), ...hiddenTexts],
  };
}
