/**
 * Decides whether a new or changed guide (a page such as a README) is held back from readers.
 *
 * A "finding" is a possible secret in the guide, or a line of it that was retracted, redacted or hidden elsewhere. A
 * finding is excused if an operator has released it with `ctx hub mirror --allow <name>`, or if it is a line that the
 * guide has kept (see `kept-lines.ts`). A guide that was itself redacted also needs a release of its own. A release is
 * stored as a "key" in `request.allowed`.
 */

import { type Guide, toSearchableText } from '../../../core/documents/guides/guide';
import { parseGuide, type Reading } from '../../../core/documents/guides/parse-guide';
import { decodeSource } from '../../../core/documents/records/formats/source-text';
import type { GuideHold } from '../../state/guide-holds';
import { describeFindings } from '../../withholding/describe-findings';
import { type Finding, findHolds } from '../../withholding/find-holds';
import {
  formatRedactionTimes,
  isReleasedHold,
  toFindingKey,
  toPathReleaseKey,
  toReleaseKey,
} from '../../withholding/guide-releases';
import { toCheckedText } from '../../withholding/guide-text';
import { addReleaseAdvice } from '../../withholding/release-command';
import { type HeldGuide, WITHHELD } from '../messages';
import { READING_0_9, READING_0_10 } from './former-readings';
import type { PassFacts } from './guide-sources';
import type { KeptLineTracker } from './kept-line-tracker';
import { tryRead } from './tip-files';

export interface ChangedGuide {
  readonly guide: Guide;
  readonly bytes: Buffer;
  /** The redactions of its path, or of a path that it had. */
  readonly redactions: readonly GuideHold[];
}

const getText = (guide: Guide): string => toSearchableText(guide).content;

/** Whether the hub doesn't know which lines one of these redactions has erased. */
const hasUnknownRedaction = (redactions: readonly GuideHold[]): boolean =>
  redactions.some(({ hasErasedLines }) => hasErasedLines !== true);

const tryParse = (path: string, bytes: Buffer, reading?: Reading): Guide | undefined =>
  tryRead(() => parseGuide(path, bytes, reading));

/**
 * Whether a redacted guide still has exactly the text that was erased. A page without a heading gets its title from its
 * name, so a renamed one is also read under the redacted name.
 */
function isUncleaned({ guide, bytes, redactions }: ChangedGuide, { withheld }: PassFacts): boolean {
  if (redactions.length === 0) return false;

  const paths = [...new Set([guide.path, ...redactions.map(({ path }) => path)])];
  const pages = paths.flatMap((path) => [tryParse(path, bytes), tryParse(path, bytes, READING_0_10)]);
  return pages.some((page) => page !== undefined && withheld.erased.has(`page ${toCheckedText(page)}`));
}

/** Lists a guide's secrets and withheld lines. A hub may have hashed a line as 0.10.0 read it, so both are checked. */
function listFindings({ guide, bytes }: ChangedGuide, { withheld }: PassFacts): readonly Finding[] {
  const find = (text: string) => findHolds({ kind: 'guide', text, readFile: () => decodeSource(bytes) }, withheld);
  const findings = find(toCheckedText(guide));

  const former = withheld.isEmpty ? undefined : tryParse(guide.path, bytes, READING_0_10);
  if (former === undefined || getText(former) === getText(guide)) return findings;

  const foundTexts = new Set(findings.map(({ text }) => text));
  const formerFindings = find(getText(former)).filter(({ cause, text }) => cause !== 'secret' && !foundTexts.has(text));
  return [...findings, ...formerFindings];
}

/**
 * Creates a test for the findings that an operator released under 0.9.0. That version had one key for all of a guide's
 * erased lines, and one for its whole text if that had a secret.
 */
function createFormerReleaseTest(
  { guide: { path }, bytes, redactions }: ChangedGuide,
  findings: readonly Finding[],
  allowed: ReadonlySet<string>,
): (finding: Finding) => boolean {
  if (allowed.size === 0 || findings.length === 0 || redactions.length > 0) return () => false;

  const former = parseGuide(path, bytes, READING_0_9);
  const formerText = former === undefined ? '' : getText(former);
  const lines = findings.filter(({ cause }) => cause !== 'secret').map(({ text }) => text);
  const hasLineRelease = allowed.has(toReleaseKey(path, lines.join('\n')));
  const hasSecretRelease = allowed.has(toReleaseKey(path, formerText));

  return ({ cause, text }) => {
    if (cause !== 'secret') return hasLineRelease;
    // Version 0.9.0 didn't read the description, so its release doesn't cover a secret there.
    const [firstLine = ''] = text.split('\n', 1);
    return hasSecretRelease && formerText.includes(firstLine);
  };
}

/** Explains a hold to the operator, with the command that releases it if there is one. */
function describeHold(
  { guide, redactions }: ChangedGuide,
  project: string,
  unexcusedFindings: readonly Finding[],
  redactionKeys: readonly string[],
): HeldGuide {
  const file = guide.path;
  const isRedacted = redactionKeys.length > 0;
  const reason = isRedacted || unexcusedFindings.some(({ cause }) => cause !== 'secret') ? WITHHELD : 'secret';
  const redactionMessage = hasUnknownRedaction(redactions)
    ? "It was redacted, and the hub can't tell whether it was cleaned."
    : 'It was redacted.';
  const problem = [isRedacted ? redactionMessage : '', describeFindings(unexcusedFindings)].join(' ').trim();

  // A ctx token can't be released, so the operator gets no release key for this guide.
  if (unexcusedFindings.some(({ isFinal }) => isFinal))
    return { file, reason, message: problem, isWaiting: !isRedacted };

  const findingKeys = unexcusedFindings.map((finding) => toFindingKey(file, redactions, finding));
  const releaseKey = [...new Set([...redactionKeys, ...findingKeys])].join(' ');
  const message = addReleaseAdvice(problem, project, file, releaseKey);
  return { file, reason, message, key: releaseKey, isWaiting: !isRedacted };
}

/**
 * @param keptLineTracker is told which lines the guide keeps, if it may be published
 * @returns undefined if the guide may be published
 */
export function findGuideHold(
  changed: ChangedGuide,
  facts: PassFacts,
  keptLineTracker: KeptLineTracker,
): HeldGuide | undefined {
  const { guide, redactions } = changed;
  const { request } = facts;
  const file = guide.path;
  const text = toCheckedText(guide);
  if (isUncleaned(changed, facts))
    return { file, reason: WITHHELD, message: 'It was redacted. Once it is cleaned, an operator can release it.' };

  // List the findings that nothing excuses.
  const findings = listFindings(changed, facts);
  const allowed = new Set(request.allowed);
  const unreleased = redactions.filter((hold) => !isReleasedHold(hold, request.allowed));
  // Kept lines aren't excused until the redactions are released, because one of those lines may have been the reason.
  const isKept = ({ cause, text: line }: Finding): boolean =>
    cause !== 'secret' && unreleased.length === 0 && keptLineTracker.has(file, line);
  const wasReleased = createFormerReleaseTest(changed, findings, allowed);
  const isExcused = (finding: Finding): boolean =>
    allowed.has(toFindingKey(file, redactions, finding)) || wasReleased(finding) || isKept(finding);
  const unexcusedFindings = findings.filter((finding) => finding.isFinal === true || !isExcused(finding));

  // List the releases that the guide's own redactions still need. If the hub doesn't know what was redacted, it can't
  // tell whether a version is clean, so each new text needs a release.
  const redactionKeys = unreleased.map(toPathReleaseKey);
  if (hasUnknownRedaction(redactions)) {
    const textKey = toReleaseKey(file, `\0text ${formatRedactionTimes(redactions)}\n${text}`);
    if (!allowed.has(textKey)) redactionKeys.push(textKey);
  }

  if (unexcusedFindings.length > 0 || redactionKeys.length > 0)
    return describeHold(changed, request.settings.project, unexcusedFindings, redactionKeys);

  const keptLines = findings.filter(isKept).map((finding) => finding.text);
  keptLineTracker.publish(guide, keptLines);
  return undefined;
}
