/**
 * Judges whether a folder holds decision records, and which of its files they are.
 *
 * `judgeFolder` weighs the folder's name against a sample of its files: the less the name says, the more the files
 * must look like records. In an accepted folder, `createFileJudge` then rules out templates, notes and indexes.
 */

import { type Candidate, isGeneralFolder } from './candidates';
import { getNameNumber } from './number';
import { getName, getParent, isDatedName, isLogName, isSerialName, toNameWords } from './paths';
import type { FileFacts } from './read-file';

export interface ReadCandidate extends Candidate {
  readonly facts: FileFacts;
}

type Test = (file: ReadCandidate) => boolean;

/** Whether a file has a number or a date in its name, or a number in its text. */
const isSerial: Test = ({ name, facts }) => isSerialName(name) || facts.records[0]?.number !== undefined;
const isNumbered: Test = (file) => isSerial(file) && !isDatedName(file.name);
const hasStatus: Test = ({ facts }) => facts.sections.includes('status');
const hasSections: Test = ({ facts }) => facts.sections.length > 0;
const isDecision: Test = ({ facts: { sections } }) => sections.includes('decision') && sections.length > 1;
const isProposal: Test = ({ facts: { sections } }) => sections.includes('proposal') && sections.length > 1;
/** Whether its number has a label such as `ADR-12` or `DR-12`. */
const isCalledRecord: Test = ({ facts }) => /^(?:\w?adr|\w?dr|decision)$/.test(facts.records[0]?.number?.series ?? '');
/** Whether its number has a label such as `RFC-12` or `KEP-12`. */
const isCalledProposal: Test = ({ facts }) => /^(?:rf[cd]|\w{1,2}[ei]p)$/.test(facts.records[0]?.number?.series ?? '');

/** Matches folder names about people and money, whose decisions must not reach a hub by accident. */
const PRIVATE_WORD =
  /(?:^| )(?:hr|hiring|recruit\w+|personnel|people|staff\w*|salar\w+|compensation|promotions?|legal|board|private|confidential|personal|sales|grants?)(?: |$)/;
/** Matches the names that are private anywhere in a path. Higher up, a word such as `sales` often names a module. */
const PRIVATE_FOLDER = /(?:^|\/)(?:hr|private|confidential)\//i;
/** A website's translations and old versions, and an agent's memories, repeat the records. */
const COPY_FOLDER = /\/(?:i18n|translations|versioned_docs|_site|_build|memories|backups?|worktrees)\//i;
const NOTES_WORD =
  /(?:^| )(?:reviews?|notes|meetings?|minutes|critiques?|analysis|audits?|reports?|plans?|planning|tasks?|issues?|tickets?|stories|sessions?|research|posts|blog|specs?|incidents?|postmortems?|learnings|lessons)(?: |$)/;

const isInNotes = (folder: string): boolean => NOTES_WORD.test(toNameWords(folder));

/** A `doubtful` folder is left out, but reported, so that the team can name it in its settings. */
type Verdict = 'records' | 'doubtful' | 'other';

function toVerdict(isSure: boolean, isLikely: boolean): Verdict {
  if (isSure) return 'records';
  return isLikely ? 'doubtful' : 'other';
}

function judgeFiles({ kind, home, name }: Candidate, files: readonly ReadCandidate[]): Verdict {
  /** Whether at least half of the files pass one of the tests. */
  const most = (...tests: readonly Test[]): boolean =>
    files.length > 0 && 2 * files.filter((file) => tests.some((test) => test(file))).length >= files.length;
  switch (kind) {
    case 'named':
    case 'adr':
      return 'records';
    case 'decisions':
      return toVerdict(
        files.some(isDecision) || most(isSerial, hasSections, ({ facts }) => facts.isLog),
        files.length > 0,
      );
    case 'topic':
      return toVerdict(most(isCalledRecord) || (most(isSerial) && most(isDecision)), files.length > 0);
    case 'proposals': {
      const isTracked = most(hasStatus) || (most(isSerial) && files.some(hasSections));
      return toVerdict(isTracked || (/rf[cd]/i.test(getName(home)) && most(isProposal, isDecision)), files.length > 0);
    }
    case 'log': {
      const isLog = most(({ facts }) => facts.isLog);
      // The log of one task or meeting is a working note.
      const isNotes = isInNotes(getParent(getParent(home)));
      const hasDecisions = most(isDecision) && (isLog || isLogName(name));
      const isNamedAsLog = isLog && /decision|entscheid|arc42/i.test(name) && isLogName(name);
      return toVerdict(!isNotes && (hasDecisions || isNamedAsLog), isLog);
    }
    case 'designs':
    case 'other': {
      const isAdr: Test = (file) => {
        const supportsLabel = hasSections(file) || files.length > 2 || kind === 'designs' || /^adr/i.test(file.name);
        if (isCalledRecord(file) && supportsLabel) return true;

        const { sections } = file.facts;
        return (isDecision(file) || sections.includes('drivers')) && sections.length > 2;
      };
      const isRfc: Test = (file) =>
        isCalledProposal(file) ? hasStatus(file) : kind === 'designs' && isNumbered(file) && isProposal(file);
      // A repository of proposals may keep them at its root, which has no name to go by.
      const isRootRfc: Test = (file) => home === '' && isProposal(file) && hasStatus(file);
      const isLikely = most(isAdr) || (files.length > 1 && most(isRfc, isRootRfc));
      const isNotes = isInNotes(home);
      return toVerdict(
        isLikely && !isNotes,
        isLikely || (!isNotes && files.length > 2 && most(isDecision, isProposal)),
      );
    }
  }
}

/**
 * Judges a folder by its files. One that looks private, or like a copy, is at best doubtful unless settings name it.
 * @param first any of the folder's candidates
 * @param files a sample of its documents
 */
export function judgeFolder(first: Candidate, files: readonly ReadCandidate[]): Verdict {
  const { kind, home } = first;
  const verdict = judgeFiles(
    first,
    files.filter(({ facts }) => !facts.isTemplate),
  );
  const isPrivate =
    kind !== 'named' &&
    !/adr|archit/i.test(getName(home)) &&
    (PRIVATE_FOLDER.test(home) ||
      [home, getParent(home)].some((path) => PRIVATE_WORD.test(toNameWords(getName(path)))));
  const isCopy = kind !== 'named' && COPY_FOLDER.test(`/${home}/`);
  return verdict === 'records' && (isPrivate || isCopy) ? 'doubtful' : verdict;
}

const INDEX_NAME =
  /^(?:(?:adrs?|rfcs?|decisions?) (?:\d+ )?)?(?:readme(?: \w\w){0,2}|index|summary|toc|(?:table of )?contents|sidebar|overview|list)$/;
const STANDARD_NAME = /^(?:agents|claude|gemini|contributing|license)$/;
const GUIDE_NAME =
  /^(?:(?:adrs?|rfcs?|decisions?) )?(?:agents|claude|gemini|skill|contributing|changelog|license|code of conduct|owners|glossary|about|intro(?:duction)?|process|guide(?:lines)?|how ?to(?: .*)?|backlog|todo)$/;
const NOTE_NAME =
  /(?:^| )(?:review|notes|appendix|research|analysis|plan|checklist|summary|report|examples?|verdict|comments|feedback)(?: \w)?$/;

/** Whether a file is an index or a guide to the folder, by its name alone. */
export function isAboutFolder({ name, path, home, isNested, isListed }: Candidate): boolean {
  const words = toNameWords(name);
  if (path === home) return false;
  if (isSerialName(name)) return getNameNumber(name)?.value === 0 && INDEX_NAME.test(words);
  // A record may be the README in a folder without a number.
  return (isListed === true ? STANDARD_NAME : GUIDE_NAME).test(words) || (INDEX_NAME.test(words) && !isNested);
}

/** Returns a function that says why one of a folder's files isn't a record. */
export function createFileJudge(files: readonly ReadCandidate[]): (file: ReadCandidate) => string | undefined {
  const isSeries = 2 * files.filter(isSerial).length > files.length;
  const isNote: Test = ({ name }) => NOTE_NAME.test(toNameWords(name));
  const toKey = ({ path, name }: Candidate): string => `${getParent(path)}/${getNameNumber(name)?.value ?? name}`;
  const numbers = new Set(files.filter((file) => !isNote(file)).map(toKey));
  const paths = new Set(files.map(({ path }) => path));

  const isRecord: Test = (file) => {
    const { path, home, name, kind, isNested, facts } = file;
    if (facts.isLog || path === home || isDecision(file)) return true;
    if (file.isListed === true) return isSerial(file) || !facts.isIndex;

    const isMixedFolder = kind === 'named' && isGeneralFolder(home);
    if (isSerial(file)) return !(isMixedFolder && isNested) || hasSections(file);
    if (facts.isIndex || file.mayBeLog || isMixedFolder) return false;
    if (isSeries) return hasStatus(file) && facts.sections.length > 1 && !isNote(file);
    return INDEX_NAME.test(toNameWords(name)) ? facts.sections.length > 1 : hasSections(file) || !isNested;
  };

  return (file) => {
    if (file.facts.isTemplate) return 'It is a template.';
    if (file.facts.records.length === 0) return 'It is empty.';
    if (file.isListed !== true && isNote(file) && !isDecision(file) && numbers.has(toKey(file)))
      return 'It is a note about a record.';

    // `0001-queue.de.md` is a translation of `0001-queue.md`.
    const original = file.path.replace(/[._](?:[a-z]{2}(?:[-_][a-z]{2,4})?)(?=\.\w+$)/i, '');
    if (original !== file.path && paths.has(original)) return `It is a translation of ${original}.`;
    if (file.isListed === true) return isRecord(file) ? undefined : 'It is an index.';
    return isRecord(file) ? undefined : 'It has neither the number nor the sections of a decision record.';
  };
}
