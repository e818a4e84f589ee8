/**
 * Judges from a path alone whether it may lead to decision records, as `docs/adr` and `DECISIONS.md` do.
 * This module loads no parser, so that hooks can use it.
 *
 * A "record" is an ADR or an RFC. Its "home" is the folder that is judged as a whole, such as `docs/adr` for
 * `docs/adr/payments/0002-retry.md`. A "log" is one file with many decisions.
 */

import { getParent } from '../../base/parent-folder';
import { normalizeFieldName } from './formats/field-names';
import {
  isImportable,
  isProjectFolder,
  isRuleFile,
  isUnsupportedFormat,
  SAMPLE_FOLDER,
} from './formats/source-locations';
import { getNameNumber } from './number';

/** Lists a path's folders, nearest first, without the root. */
export function listParents(file: string): string[] {
  const parents: string[] = [];
  for (let folder = getParent(file); folder !== ''; folder = getParent(folder)) parents.push(folder);
  return parents;
}

/** @param folder `''` or `.` for the root */
export const isInFolder = (file: string, folder: string): boolean =>
  folder === '' || folder === '.' || `${file}/`.startsWith(`${folder}/`);

/** Matches the space and the 32 hexadecimal digits that Notion's export puts after each name. */
const NOTION_ID = / [0-9a-f]{32}(?=\.\w+$|$)/;

/** Returns the last part of a path, without the ID that Notion appends to each name. */
export const getName = (file: string): string => file.slice(file.lastIndexOf('/') + 1).replace(NOTION_ID, '');

/** `09_ArchitectureDecisions.md` becomes `architecture decisions`. */
export function toNameWords(name: string): string {
  const stem = isImportable(name) ? name.replace(/\.\w+$/, '') : name;
  const withCamelCaseSplit = stem.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ');
  return normalizeFieldName(withCamelCaseSplit);
}

/** Whether a name starts with a date, as in `2024-03-04-queue.md`, `240304-queue.md` or `adr-04.03.2024.md`. */
export const isDatedName = (name: string): boolean =>
  /^(?:[a-z]{2,8}[-_ ])?(?:(?:19|20)\d\d[-_.]?[01]\d|\d{6}[-_]|\d\d[-_.]\d\d[-_.]20\d\d)/i.test(name);

/** Whether a name starts with a number or a date. */
export const isSerialName = (name: string): boolean => isDatedName(name) || getNameNumber(name) !== undefined;

/**
 * Returns a string that is the same for the files and folders with the same parent and number, such as `docs/adr/12`
 * for `docs/adr/0012-queue.md`. A path without a number shares it with no other.
 * @param name the name that has the number, if that isn't the file's
 */
export const toNumberKey = (file: string, name = getName(file)): string =>
  `${getParent(file)}/${getNameNumber(name)?.value ?? file}`;

/** Matches a numbered name without an extension, such as `0012-queue` or `adr-12`. */
const NUMBERED_WITHOUT_EXTENSION = /^(?:[a-z]{2,8}[-_]){0,3}\d{1,5}(?:[-_ ](?:[^.]|\.\d)+)?$/i;

/**
 * Whether a file may be a record that ctx can't read: one in another format, or a numbered one without an extension.
 */
export const isUnreadableDocument = (file: string): boolean =>
  isUnsupportedFormat(file) || NUMBERED_WITHOUT_EXTENSION.test(getName(file));

/** The word "decisions" in several languages. */
const DECISIONS =
  'decisions?|\\w{0,20}entscheidungen|decisiones|decisoes|decisioni|beslissingen|besluiten|decyzje|(?:意思)?決定|决策';
/** The words before or after "decisions" in a name for technical ones, such as "architecture" and "design". */
const TECHNICAL =
  'arch|ar(?:ch|qu)ite\\w{3,9}|design|tech(?:ni\\w{3,4})?|engineering|dev(?:elopment)?|project|product|software|system|key|any|docs?|de|di|d';
/** Matches a name such as "architecture decision records" or "design decisions", in several languages. */
const DECISIONS_NAME = `(?:(?:${TECHNICAL}) ?){0,3}(?:${DECISIONS})(?: ?(?:records?|logs?|register|history|${TECHNICAL})){0,2}`;

/**
 * How much a folder's name says.
 * - `adr` can hardly mean anything else.
 * - `decisions` may also be a chapter in a product's manual.
 * - `topic` names decisions of some other kind, such as `pricing-decisions`.
 * - `proposals` are records if the team numbers them, or tracks their status.
 * - `designs` are usually documents that are kept up to date.
 */
export type FolderKind = 'adr' | 'decisions' | 'topic' | 'proposals' | 'designs';

const FOLDER_KINDS: readonly (readonly [FolderKind, RegExp])[] = [
  ['adr', /(?:^| )[ml]?adrs?(?: (?:logs?|records?|docs?|archive))?$|^ar\w+ ?decision|decision ?records?$/],
  ['decisions', new RegExp(`^${DECISIONS_NAME}$`)],
  ['topic', new RegExp(`(?:^| )(?:${DECISIONS})(?: logs?)?$`)],
  ['proposals', /(?:^| )(?:rf[cd]s?|proposals?|enhancements?)$|^(?!steps|deps|tips)[a-z]{1,2}[ei]ps$|^kep$/],
  ['designs', /^(?:designs?(?: ?(?:docs?|documents|records))?|architecture|text)$/],
];

function classifyFolder(name: string): FolderKind | undefined {
  // A status at the end is ignored, so `decisions-archive` is classified like `decisions`.
  const words = toNameWords(name.slice(0, 100)).replace(/ (\w+)$/, (end, word: string) =>
    STATUS_FOLDER.test(word) ? '' : end,
  );
  return FOLDER_KINDS.find(([, pattern]) => pattern.test(words))?.[0];
}

/** Matches the words of a folder's name that state a status, such as `superseded` or `in review`. */
const STATUS_FOLDER =
  /^(?:super[sc]eded|replaced|deprecated|rejected|declined|obsolete|withdrawn|retired|abandoned|archived?|proposed|drafts?|pending|in review|deferred|accepted|approved|adopted|active|implemented|completed|done|final)$/;

/**
 * Returns the status that a folder's name states, such as `superseded` for `_superseded`. Some teams change a status
 * by moving the file to such a folder.
 */
export const getFolderStatus = (name: string): string | undefined =>
  STATUS_FOLDER.exec(
    toNameWords(name).replace(/^(?:adrs?|rfcs?|proposals|decisions) | (?:adrs|rfcs|proposals|decisions)$/, ''),
  )?.[0];

/** Matches `old` or `legacy decisions`. It doesn't match `legacy` alone, which is more often a topic. */
const HISTORIC_FOLDER =
  /^(?:historic(?:al)?|old)$|^(?:historic(?:al)?|old|legacy|past|former|previous) (?:\w+ )?(?:adrs?|rfcs?|proposals|decisions|records)$/;

/**
 * Whether a folder is named like `old` or `legacy-adrs`. Unlike a status folder, it doesn't affect which files are
 * taken for records.
 */
export const isHistoricFolder = (name: string): boolean => HISTORIC_FOLDER.test(toNameWords(name));

/** Finds the nearest folder, starting with this one, whose name suggests records. */
export function findHome(folder: string): { readonly path: string; readonly kind: FolderKind } | undefined {
  const names = folder.split('/');
  const kinds = names.map((name) => (/^\d{3}/.test(name) ? undefined : classifyFolder(name)));
  // `designs` is the weakest kind. In `docs/adr/architecture`, the records' folder is `adr`, and the rest is a topic.
  const strongIndex = kinds.findLastIndex((kind) => kind !== undefined && kind !== 'designs');
  const index = strongIndex === -1 ? kinds.lastIndexOf('designs') : strongIndex;
  const kind = kinds[index];
  return kind && { path: names.slice(0, index + 1).join('/'), kind };
}

const LOG_NAME = new RegExp(`^(?:${DECISIONS_NAME}|adrs?(?: log)?|arc42)$`);

/**
 * Whether a file is named like `DECISIONS.md` or arc42's ninth chapter. `0001-architecture-decisions.md` is a record.
 */
export const isLogName = (name: string): boolean =>
  LOG_NAME.test(toNameWords(name.slice(0, 100))) && (!isSerialName(name) || /^0?9\D/.test(name));

/** Whether a file is named like `storage-decisions.md`, which may be a log or an essay. */
export const isTopicLogName = (name: string): boolean =>
  /[-_ ]decision(?:s|s?[-_ ]?(?:log|records))\.\w+$/i.test(name) && !isSerialName(name);

/** Matches the folders of an agent's skills and commands, where one for writing records is often called `adr`. */
const AGENT_FOLDER =
  /(?:^|\/)(?:\.[\w-]+\/(?:commands|agents|prompts|skills)|skills\/(?:[^/]+[-_])?(?:adrs?|decisions?))\//;

/** Whether a folder is outside samples, tests and third-party code. Among records, `build` and `tests` are topics. */
export const mayHaveTeamRecords = (folder: string): boolean =>
  isProjectFolder(`${findHome(folder)?.path ?? folder}/`) &&
  !SAMPLE_FOLDER.test(`${folder}/`) &&
  !AGENT_FOLDER.test(`${folder}/`) &&
  !isRuleFile(`${folder}/any.md`);

export const SETTINGS_FILE = '.context/project.yml';

/** Whether a file has settings that may name a folder of records, as `.adr-dir` and `project.yml` do. */
export const isRecordSetting = (file: string): boolean =>
  file === SETTINGS_FILE ||
  (/(?:^|\/)(?:\.adr-dir|\.log4brains\.ya?ml|catalog-info\.ya?ml)$/.test(file) && isProjectFolder(file));

/** Whether discovery looks at a file although no setting names its folder. */
export function isRecordCandidate(file: string): boolean {
  if (!isImportable(file)) return false;
  const folder = getParent(file);
  const name = getName(file);
  const hasName =
    /^adr[-_ ]/i.test(name) ||
    isSerialName(name) ||
    isSerialName(getName(folder)) ||
    isLogName(name) ||
    isTopicLogName(name);
  return (hasName || findHome(folder) !== undefined) && mayHaveTeamRecords(folder);
}
