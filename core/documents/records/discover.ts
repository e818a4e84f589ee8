/**
 * Decides whether a folder has decision records (ADRs or RFCs), and which of its files they are. A "candidate" is a
 * file whose path suggests a record, and its `home` is usually the folder that it is judged with (see `Candidate`).
 *
 * `judgeFolder` weighs the folder's name against a sample of its files: the less the name says, the more the files
 * must look like records. In an accepted folder, `createFileJudge` then rules out templates, notes and indexes.
 */

import { getParent } from '../../base/parent-folder';
import { type Candidate, isGeneralFolder } from './candidates';
import { getNameNumber } from './number';
import { getName, isDatedName, isLogName, isSerialName, toNameWords, toNumberKey } from './paths';
import type { FileFacts } from './read-file';

export interface ReadCandidate extends Candidate {
  readonly facts: FileFacts;
}

type Test = (file: ReadCandidate) => boolean;

/** Matches the word in a label such as `ADR-12` or `DR-12`. */
const RECORD_SERIES = /^(?:\w?adr|\w?dr|decision)$/;
/** Matches the word in a label such as `RFC-12` or `KEP-12`. */
const PROPOSAL_SERIES = /^(?:rf[cd]|\w{1,2}[ei]p)$/;

const getSeries = ({ facts }: ReadCandidate): string => facts.records[0]?.number?.series ?? '';

/** Whether a file has a number or a date in its name, or a number in its text. */
const isSerial: Test = ({ name, facts }) => isSerialName(name) || facts.records[0]?.number !== undefined;
const isNumbered: Test = (file) => isSerial(file) && !isDatedName(file.name);
const isCalledRecord: Test = (file) => RECORD_SERIES.test(getSeries(file));
const isCalledProposal: Test = (file) => PROPOSAL_SERIES.test(getSeries(file));
/** Whether a file is a decision log: one file with a list of decisions, such as `DECISIONS.md`. */
const isLog: Test = ({ facts }) => facts.isLog;

// `facts.sections` lists only the parts that are typical of a record, such as `status`, `context` and `decision`.
const hasStatus: Test = ({ facts }) => facts.sections.includes('status');
const hasSections: Test = ({ facts }) => facts.sections.length > 0;
const isDecision: Test = ({ facts: { sections } }) => sections.includes('decision') && sections.length > 1;
const isProposal: Test = ({ facts: { sections } }) => sections.includes('proposal') && sections.length > 1;

/** Matches folder names about people and money, whose decisions must not reach a hub by accident. */
const PRIVATE_WORD =
  /(?:^| )(?:hr|hiring|recruit\w+|personnel|people|staff\w*|salar\w+|compensation|promotions?|legal|board|private|confidential|personal|sales|grants?)(?: |$)/;
/** Matches the names that are private anywhere in a path. Higher up, a word such as `sales` often names a module. */
const PRIVATE_FOLDER = /(?:^|\/)(?:hr|private|confidential)\//i;
/** A website's translations and old versions, and an agent's memories, repeat the records. */
const COPY_FOLDER = /\/(?:i18n|translations|versioned_docs|_site|_build|memories|backups?|worktrees)\//i;
/** Matches folder names about working notes, such as `meeting notes` or `plans`. */
const NOTES_WORD =
  /(?:^| )(?:reviews?|notes|meetings?|minutes|critiques?|analysis|audits?|reports?|plans?|planning|tasks?|issues?|tickets?|stories|sessions?|research|posts|blog|specs?|incidents?|postmortems?|learnings|lessons)(?: |$)/;

const isInNotes = (folder: string): boolean => NOTES_WORD.test(toNameWords(folder));

/** A `doubtful` folder is left out, but reported, so that the team can name it in its settings. */
type Verdict = 'records' | 'doubtful' | 'other';

function toVerdict({ isSure, isPossible }: { isSure: boolean; isPossible: boolean }): Verdict {
  if (isSure) return 'records';
  return isPossible ? 'doubtful' : 'other';
}

/** Whether at least half of the files pass one of the tests. */
function mostPass(files: readonly ReadCandidate[], ...tests: readonly Test[]): boolean {
  const passing = files.filter((file) => tests.some((test) => test(file)));
  return files.length > 0 && 2 * passing.length >= files.length;
}

/** Judges a single file that is named like a decision log. */
function judgeLog({ home, name }: Candidate, files: readonly ReadCandidate[]): Verdict {
  const readsAsLog = mostPass(files, isLog);
  // The log of one task or meeting is a working note.
  const isNotes = isInNotes(getParent(getParent(home)));
  const hasDecisions = mostPass(files, isDecision) && (readsAsLog || isLogName(name));
  const isNamedAsLog = readsAsLog && /decision|entscheid|arc42/i.test(name) && isLogName(name);
  return toVerdict({ isSure: !isNotes && (hasDecisions || isNamedAsLog), isPossible: readsAsLog });
}

/** Judges a folder whose name says little or nothing, so that its files must clearly be ADRs or RFCs. */
function judgeByContent({ kind, home }: Candidate, files: readonly ReadCandidate[]): Verdict {
  const isAdr: Test = (file) => {
    // A label such as `DR-12` isn't enough without a second sign.
    const hasSecondSign = hasSections(file) || files.length > 2 || kind === 'designs' || /^adr/i.test(file.name);
    if (isCalledRecord(file) && hasSecondSign) return true;

    const { sections } = file.facts;
    return (isDecision(file) || sections.includes('drivers')) && sections.length > 2;
  };
  const isRfc: Test = (file) => {
    if (isCalledProposal(file)) return hasStatus(file);
    return kind === 'designs' && isNumbered(file) && isProposal(file);
  };
  // A repository of proposals may keep them at its root, which has no name to go by.
  const isRootRfc: Test = (file) => home === '' && isProposal(file) && hasStatus(file);

  const looksLikeRecords = mostPass(files, isAdr) || (files.length > 1 && mostPass(files, isRfc, isRootRfc));
  if (isInNotes(home)) return looksLikeRecords ? 'doubtful' : 'other';
  if (looksLikeRecords) return 'records';
  return files.length > 2 && mostPass(files, isDecision, isProposal) ? 'doubtful' : 'other';
}

/** Judges a folder's files. The less its name says (see `FolderKind`), the more they must look like records. */
function judgeFiles(first: Candidate, files: readonly ReadCandidate[]): Verdict {
  const hasFiles = files.length > 0;
  switch (first.kind) {
    case 'named':
    case 'adr':
      return 'records';
    case 'decisions': {
      const isSure = files.some(isDecision) || mostPass(files, isSerial, hasSections, isLog);
      return toVerdict({ isSure, isPossible: hasFiles });
    }
    case 'topic': {
      const isSure = mostPass(files, isCalledRecord) || (mostPass(files, isSerial) && mostPass(files, isDecision));
      return toVerdict({ isSure, isPossible: hasFiles });
    }
    case 'proposals': {
      const isTracked = mostPass(files, hasStatus) || (mostPass(files, isSerial) && files.some(hasSections));
      if (isTracked) return 'records';
      const areRfcs = /rf[cd]/i.test(getName(first.home)) && mostPass(files, isProposal, isDecision);
      return toVerdict({ isSure: areRfcs, isPossible: hasFiles });
    }
    case 'log':
      return judgeLog(first, files);
    case 'designs':
    case 'other':
      return judgeByContent(first, files);
  }
}

/** Whether a folder seems to be about people or money, as `hiring/decisions` does. */
function looksPrivate(folder: string): boolean {
  const isTechnical = /adr|archit/i.test(getName(folder));
  if (isTechnical) return false;
  if (PRIVATE_FOLDER.test(folder)) return true;
  return [folder, getParent(folder)].some((path) => PRIVATE_WORD.test(toNameWords(getName(path))));
}

/**
 * Judges a folder by its files. One that looks private, or like a copy, is at best doubtful unless settings name it.
 * @param first any of the folder's candidates
 * @param files a sample of its documents
 */
export function judgeFolder(first: Candidate, files: readonly ReadCandidate[]): Verdict {
  const { kind, home } = first;
  const withoutTemplates = files.filter(({ facts }) => !facts.isTemplate);
  const verdict = judgeFiles(first, withoutTemplates);
  if (verdict !== 'records' || kind === 'named') return verdict;

  const isCopy = COPY_FOLDER.test(`/${home}/`);
  return looksPrivate(home) || isCopy ? 'doubtful' : 'records';
}

// These four patterns apply to a name's words, as `toNameWords` returns them.
/** Matches `readme`, `adr index` or `table of contents`. */
const INDEX_NAME =
  /^(?:(?:adrs?|rfcs?|decisions?) (?:\d+ )?)?(?:readme(?: \w\w){0,2}|index|summary|toc|(?:table of )?contents|sidebar|overview|list)$/;
/** Matches the files that aren't records even in a folder that the team has listed as records. */
const STANDARD_NAME = /^(?:agents|claude|gemini|contributing|license)$/;
/** Matches `contributing`, `adr process` or `how to write one`. */
const GUIDE_NAME =
  /^(?:(?:adrs?|rfcs?|decisions?) )?(?:agents|claude|gemini|skill|contributing|changelog|license|code of conduct|owners|glossary|about|intro(?:duction)?|process|guide(?:lines)?|how ?to(?: .*)?|backlog|todo)$/;
/** Matches `queue review` or `queue appendix a`. */
const NOTE_NAME =
  /(?:^| )(?:review|notes|appendix|research|analysis|plan|checklist|summary|report|examples?|verdict|comments|feedback)(?: \w)?$/;

/** Whether a file is an index or a guide to the folder, by its name alone. */
export function isAboutFolder({ name, path, home, isNested, isListed }: Candidate): boolean {
  const words = toNameWords(name);
  if (path === home) return false;
  if (isSerialName(name)) return getNameNumber(name)?.value === 0 && INDEX_NAME.test(words);

  const guideName = isListed === true ? STANDARD_NAME : GUIDE_NAME;
  if (guideName.test(words)) return true;
  // In a subfolder without a number, such as `queue/README.md`, the README may be the record.
  return INDEX_NAME.test(words) && !isNested;
}

const isNote: Test = ({ name }) => NOTE_NAME.test(toNameWords(name));

/** Matches the `.de` in `0001-queue.de.md`, which is a translation of `0001-queue.md`. */
const LANGUAGE_SUFFIX = /[._](?:[a-z]{2}(?:[-_][a-z]{2,4})?)(?=\.\w+$)/i;

/** Whether a file in an accepted folder has the number or the sections of a record. */
function isRecord(file: ReadCandidate, { areMostSerial }: { areMostSerial: boolean }): boolean {
  const { path, home, name, kind, isNested, facts } = file;
  if (facts.isLog || path === home || isDecision(file)) return true;
  if (file.isListed === true) return isSerial(file) || !facts.isIndex;

  // Settings may name a folder such as `docs`, which also has other documents.
  const isMixedFolder = kind === 'named' && isGeneralFolder(home);
  if (isSerial(file)) return isMixedFolder && isNested ? hasSections(file) : true;

  // The file has neither a number nor a date.
  if (facts.isIndex || file.mayBeLog || isMixedFolder) return false;
  if (areMostSerial) return hasStatus(file) && facts.sections.length > 1 && !isNote(file);
  if (INDEX_NAME.test(toNameWords(name))) return facts.sections.length > 1;
  return hasSections(file) || !isNested;
}

/** Returns a function that says why one of a folder's files isn't a record, or returns undefined for a record. */
export function createFileJudge(files: readonly ReadCandidate[]): (file: ReadCandidate) => string | undefined {
  const areMostSerial = 2 * files.filter(isSerial).length > files.length;
  const numberKeys = new Set(files.filter((file) => !isNote(file)).map(({ path, name }) => toNumberKey(path, name)));
  const paths = new Set(files.map(({ path }) => path));

  return (file) => {
    if (file.facts.isTemplate) return 'It is a template.';
    if (file.facts.records.length === 0) return 'It is empty.';

    // `0012-queue-review.md` is a note only if another file, such as `0012-queue.md`, has its number.
    const mayBeNote = file.isListed !== true && isNote(file) && !isDecision(file);
    if (mayBeNote && numberKeys.has(toNumberKey(file.path, file.name))) return 'It is a note about a record.';

    const original = file.path.replace(LANGUAGE_SUFFIX, '');
    if (original !== file.path && paths.has(original)) return `It is a translation of ${original}.`;

    if (isRecord(file, { areMostSerial })) return undefined;
    if (file.isListed === true) return 'It is an index.';
    return 'It has neither the number nor the sections of a decision record.';
  };
}
